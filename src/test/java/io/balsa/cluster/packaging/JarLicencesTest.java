package io.balsa.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who passes balsa.jar on passes on the licences and notices of all that is in it. */
@Tag("packaged")
@Tag("extended")
class JarLicencesTest {
  private static final Path REPOSITORY = Path.of(System.getProperty("maven.repository"));

  private static JarFile balsa;
  private static List<Library> libraries;

  /** A jar in the local Maven repository. */
  private record Library(Path jar) {
    String version() {
      return jar.getParent().getFileName().toString();
    }

    String artifact() {
      return jar.getParent().getParent().getFileName().toString();
    }

    String group() {
      Path folder = REPOSITORY.relativize(jar).getParent().getParent().getParent();
      return folder.toString().replace('/', '.');
    }
  }

  @BeforeAll
  static void findWhatIsInTheJar() throws IOException {
    balsa = new JarFile(System.getProperty("balsa.jar"));
    Set<String> contained = balsa.stream().map(ZipEntry::getName).collect(Collectors.toSet());
    libraries = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(":")) {
      Path jar = Path.of(entry);
      if (jar.startsWith(REPOSITORY)) {
        List<String> classes = classes(jar);
        if (!classes.isEmpty() && contained.containsAll(classes)) {
          libraries.add(new Library(jar));
        }
      }
    }
    assertThat(libraries)
        .extracting(Library::artifact)
        .contains("vertx-core", "netty-common", "hazelcast", "protobuf-java", "log4j-core")
        .doesNotContain("assertj-core", "jetcd-core");
  }

  @AfterAll
  static void close() throws IOException {
    balsa.close();
  }

  private static List<String> classes(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      return file.stream()
          .map(ZipEntry::getName)
          .filter(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))
          .toList();
    }
  }

  @Test
  void eachLibraryHasTheTextOfItsLicence() throws IOException {
    assertThat(text(balsa, "META-INF/LICENSE")).isEqualTo(Files.readString(Path.of("LICENSE")));
    String thirdParty = text(balsa, "META-INF/THIRD-PARTY.txt");
    for (Library library : libraries) {
      String name = library.group() + ":" + library.artifact() + ":" + library.version();
      Matcher line =
          Pattern.compile("(?m)^" + Pattern.quote(name) + " \\((.+)\\)$").matcher(thirdParty);
      assertThat(line.find()).as("%s in THIRD-PARTY.txt", name).isTrue();
      if (!line.group(1).contains("Apache-2.0")) {
        assertThat(thirdParty)
            .as("%s is under %s: its notice belongs into third-party.ftl", name, line.group(1))
            .containsPattern("(?m)^=+\n" + Pattern.quote(library.group()) + " \\(.+\\)\n=+\n\n\\S");
      }
    }
  }

  @Test
  void scannersFindEachLibraryWithItsVersion() throws IOException {
    JsonObject sbom = new JsonObject(text(balsa, "META-INF/sbom/balsa.cdx.json"));

    assertThat(sbom.getString("bomFormat")).isEqualTo("CycloneDX");
    assertThat(sbom.getJsonArray("components").stream().map(JsonObject.class::cast))
        .map(component -> component.getString("purl"))
        .doesNotHaveDuplicates()
        .noneMatch(
            purl -> purl.matches(".*(assertj|spring-(boot|core)|micrometer|tools\\.jackson).*"))
        .containsAll(
            libraries.stream()
                .map(
                    each ->
                        "pkg:maven/%s/%s@%s"
                            .formatted(each.group(), each.artifact(), each.version()))
                .toList());
    assertThat(text(balsa, "META-INF/maven/io.netty/netty-common/pom.properties"))
        .contains("version=4.2.");
  }

  @Test
  void eachNoticeOfALibraryIsKept() throws IOException {
    Set<String> kept = lines(text(balsa, "META-INF/NOTICE")).collect(Collectors.toSet());
    assertThat(kept).contains("Balsa", "Copyright 2026 The Balsa authors");
    for (Library library : libraries) {
      try (JarFile file = new JarFile(library.jar().toFile())) {
        if (file.getEntry("META-INF/NOTICE") != null) {
          assertThat(lines(text(file, "META-INF/NOTICE")))
              .as("notice of %s", library.artifact())
              .allMatch(kept::contains);
        }
      }
    }
  }

  @Test
  void theJarForApplicationsHasTheLicenceOfBalsa() throws IOException {
    String name = "balsa-" + System.getProperty("balsa.version") + ".jar";
    try (JarFile library = new JarFile(Path.of(balsa.getName()).resolveSibling(name).toFile())) {
      assertThat(text(library, "META-INF/LICENSE")).isEqualTo(Files.readString(Path.of("LICENSE")));
    }
  }

  private static Stream<String> lines(String text) {
    // Comments are headings, of which the merged file has its own.
    return text.lines().map(String::strip).filter(line -> !line.matches("|//.*"));
  }

  private static String text(JarFile jar, String name) throws IOException {
    ZipEntry entry = jar.getEntry(name);
    assertThat(entry).as("%s in %s", name, jar.getName()).isNotNull();
    return new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
  }
}
