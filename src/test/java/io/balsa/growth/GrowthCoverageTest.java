package io.balsa.growth;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks in the bytecode that {@link GrowthCases} calls each public method of both Java APIs. */
@Tag("extended")
class GrowthCoverageTest {
  private static final Pattern API_TYPES =
      Pattern.compile("io\\.balsa\\.((jdk\\.|client\\.|clustering\\.)[\\w$]+|Balsa)");

  private static final Set<String> OF_OBJECT = Set.of("equals", "hashCode", "toString");

  /** Each reason for an exemption, with the types or methods to which it applies. */
  private static final Map<String, String> EXEMPTIONS =
      Map.of(
          "a value, which refers to no member or client",
          "jdk.ClusterMember jdk.Condition jdk.Item jdk.JobInfo jdk.Operation jdk.Status jdk.Txn"
              + " jdk.Watch",
          "settings, which are copied",
          "jdk.ClientSettings jdk.MemberSettings clustering.BalsaClusterOptions",
          "it is declared again only for the generator of the RxJava API",
          "client.ValueChangeStream#pipe client.ValueChangeStream#pipeTo",
          "it lives for one test",
          "jdk.TestStore",
          "the application implements it",
          "jdk.Work jdk.Computation",
          "it starts or stops a member or node, and so happens once in that object's life",
          "Balsa#start Balsa#stop jdk.BalsaMember#start jdk.BalsaMember#startAsync"
              + " jdk.AotTraining jdk.BalsaMember#startTemporary"
              + " clustering.BalsaClusterManager#member"
              + " clustering.BalsaClusterManager#init clustering.BalsaClusterManager#join"
              + " clustering.BalsaClusterManager#leave clustering.BalsaClusterManager#nodeListener"
              + " clustering.BalsaClusterManager#registrationListener"
              + " clustering.BalsaClusterManager#client",
          "Vert.x calls it when ClusterCalls uses the event bus",
          "clustering.BalsaClusterManager#addRegistration"
              + " clustering.BalsaClusterManager#removeRegistration"
              + " clustering.BalsaClusterManager#getRegistrations");

  @Test
  void everyPublicMethodIsRepeatedOrExempted() throws Exception {
    List<String> exempted =
        EXEMPTIONS.values().stream().flatMap(names -> Stream.of(names.split(" "))).toList();
    List<String> known = new ArrayList<>();
    List<String> uncovered = new ArrayList<>();
    for (JavaClass type : importApiAndCalls()) {
      if (!isApi(type)) {
        continue;
      }
      String typeName = type.getName().substring("io.balsa.".length());
      known.add(typeName);
      for (JavaMethod method : type.getMethods()) {
        String name = typeName + "#" + method.getName();
        known.add(name);
        if (isApi(method)
            && !isRepeated(method)
            && !exempted.contains(typeName)
            && !exempted.contains(name)) {
          uncovered.add(method.getFullName());
        }
      }
    }

    assertThat(uncovered).as("call these methods in this package, or exempt them").isEmpty();
    assertThat(known).as("the API, which must contain each exemption").containsAll(exempted);
  }

  private static JavaClasses importApiAndCalls() throws Exception {
    Path root =
        Path.of(io.balsa.Balsa.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> types =
        new ArrayList<>(List.of(JdkCalls.class, VertxCalls.class, ClusterCalls.class));
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
        if (API_TYPES.matcher(name).matches()) {
          types.add(Class.forName(name, false, GrowthCoverageTest.class.getClassLoader()));
        }
      }
    }
    return new ClassFileImporter().importClasses(types);
  }

  /** Records, enums, exceptions and the classes of the Vert.x API are values or options. */
  private static boolean isApi(JavaClass type) {
    return API_TYPES.matcher(type.getName()).matches()
        && type.getModifiers().contains(JavaModifier.PUBLIC)
        && !type.isRecord()
        && !type.isEnum()
        && !Throwable.class.isAssignableFrom(type.reflect())
        && (type.isInterface() || !type.getPackageName().equals("io.balsa.client"));
  }

  private static boolean isApi(JavaMethod method) {
    return method.getModifiers().contains(JavaModifier.PUBLIC)
        && !method.getModifiers().contains(JavaModifier.BRIDGE)
        && !OF_OBJECT.contains(method.getName());
  }

  /** A call in a constructor does not count, because it is made only once. */
  private static boolean isRepeated(JavaMethod method) {
    return method.getAccessesToSelf().stream()
        .anyMatch(
            call ->
                !call.getOrigin().isConstructor()
                    && call.getOriginOwner()
                        .getPackageName()
                        .equals(JdkCalls.class.getPackageName()));
  }
}
