package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.machine.testkit.Simulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The public API has all that was released, and nothing that nobody has recorded. */
class ApiTest {
  private static final Path RELEASED = Path.of("src/test/api/released.txt");
  private static final Path UNRELEASED = Path.of("src/test/api/unreleased.txt");

  /** As docs/compatibility.md and the Javadoc plugin have them. */
  private static final Pattern PUBLIC_TYPES =
      Pattern.compile(
          "io\\.balsa\\.((client|clustering|jdk|machine|micrometer|shedlock|spring|junit5"
              + "|rxjava3(\\.client)?|raft(\\.log|\\.message)?)\\.)?(?!Main$)[\\w$]+"
              + "|io\\.balsa\\.data\\.(Bytes|MalformedException)"
              + "|io\\.balsa\\.wire\\.MessageCodec"
              + "|io\\.balsa\\.raft\\.tracker\\.(Progress|ProgressState|Inflights)");

  private static Api today;

  @BeforeAll
  static void readTheClasses() throws Exception {
    Path folder = Path.of(Balsa.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> types = new ArrayList<>(List.of(Simulation.class)); // Of the test kit.
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = folder.relativize(file).toString().replace(".class", "").replace('/', '.');
        if (PUBLIC_TYPES.matcher(name).matches()) {
          types.add(Class.forName(name, false, Balsa.class.getClassLoader()));
        }
      }
    }
    today = Api.of(types.stream().filter(ApiTest::isVisible).toList());
  }

  private static boolean isVisible(Class<?> type) {
    return type == null
        || Signature.isVisible(type.getModifiers()) && isVisible(type.getEnclosingClass());
  }

  @Test
  void theApiIsCompatibleAndRecorded() throws Exception {
    assertThat(today.breaks(Api.read(RELEASED))).as("incompatible changes").isEmpty();

    String record = System.getProperty("api.record");
    if (record != null) {
      assertThat(record).as("-Dapi.record").isIn("additions", "release");
      if (record.equals("release")) {
        today.write(RELEASED);
      }
      today.without(Api.read(RELEASED)).write(UNRELEASED);
    }
    Api added = today.without(Api.read(RELEASED));
    Api recorded = Api.read(UNRELEASED);
    String cure = "if that is intended: src/test/run ApiTest -Dapi.record=additions";
    assertThat(added.without(recorded).signatures()).as("not recorded; " + cure).isEmpty();
    assertThat(recorded.without(added).signatures()).as("recorded but gone; " + cure).isEmpty();
  }

  @Test
  void theApiNamesNoInternalType() {
    Pattern ours = Pattern.compile("io\\.balsa\\.[\\w.$]*\\w");
    Set<String> types =
        today.signatures().stream().map(Signature::type).collect(Collectors.toSet());
    assertThat(today.signatures())
        .filteredOn(
            each ->
                ours.matcher(each.text()).results().anyMatch(name -> !types.contains(name.group())))
        .isEmpty();
  }

  /** A release. */
  public interface Before {
    int kept();

    int getsADefault();

    default int losesItsDefault() {
      return 0;
    }

    List<String> changesItsElements();

    void removed();

    void throwsMore();
  }

  /** The next one. */
  public interface After {
    int kept();

    default int getsADefault() {
      return 0;
    }

    int losesItsDefault();

    List<Long> changesItsElements();

    void throwsMore() throws Exception;

    void added();

    default void addedWithADefault() {}
  }

  @Test
  void findsWhatBreaksCallersAndImplementations() {
    assertThat(asOneType(After.class).breaks(asOneType(Before.class)))
        .containsExactlyInAnyOrder(
            "removed or changed: T: int losesItsDefault()",
            "removed or changed: T: abstract java.util.List<String> changesItsElements()",
            "removed or changed: T: abstract void removed()",
            "removed or changed: T: abstract void throwsMore()",
            "new abstract method: T: abstract int losesItsDefault()",
            "new abstract method: T: abstract java.util.List<Long> changesItsElements()",
            "new abstract method: T: abstract void throwsMore() throws Exception",
            "new abstract method: T: abstract void added()");
  }

  /** Can be extended. */
  public static class Open {}

  /** Cannot. */
  public static final class Closed {}

  @Test
  void aClassMayLoseItsFinalButNotGainOne() {
    assertThat(asOneType(Open.class).breaks(asOneType(Closed.class))).isEmpty();
    assertThat(asOneType(Closed.class).breaks(asOneType(Open.class)))
        .containsExactly("removed or changed: T: class");
  }

  /** A released record. */
  public record Released(long revision, long version) {}

  /** Keeps the released constructor and accessors, but not the released record pattern. */
  public record Grown(long revision, long version, String lease) {
    public Grown(long revision, long version) {
      this(revision, version, "");
    }
  }

  /** Keeps every signature, but a pattern would bind the wrong values. */
  public record Reordered(long version, long revision) {}

  /** Has only gained a method. */
  public record WithMethod(long revision, long version) {
    public boolean isNew() {
      return version == 1;
    }
  }

  @Test
  void aRecordMayGainAMethodButKeepsItsComponents() {
    Api released = asOneType(Released.class);
    String broken = "removed or changed: T: record(long revision, long version)";

    assertThat(asOneType(WithMethod.class).breaks(released)).isEmpty();
    assertThat(asOneType(Grown.class).breaks(released)).containsExactly(broken);
    assertThat(asOneType(Reordered.class).breaks(released)).containsExactly(broken);
  }

  private static Api asOneType(Class<?> type) {
    return new Api(
        new TreeSet<>(
            Signature.of(type).stream().map(each -> new Signature("T", each.text())).toList()));
  }
}
