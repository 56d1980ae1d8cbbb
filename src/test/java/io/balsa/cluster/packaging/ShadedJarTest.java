package io.balsa.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TestAuthority;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** io.balsa:balsa-shaded shares nothing with the libraries of an application. */
@Tag("packaged")
@Tag("extended")
class ShadedJarTest {
  private static final String VERSION = System.getProperty("balsa.version");
  private static final Path JAR =
      Path.of("target/shaded/balsa-shaded-" + VERSION + ".jar").toAbsolutePath();
  private static final String API =
      "io/balsa/((gauges|jdk|machine|names|shedlock|spring|threads)/.+|client/((Balsa|Refused|OutcomeUnknown)Exception|ErrorKinds|Value(Change|Entry)(\\$\\w+)?))\\.class";

  private static final String APPLICATION_LIBRARIES =
      "(netty|vertx|jackson|protobuf|micrometer|spring-security|slf4j)-.*";

  private static final Map<String, byte[]> FILES = new TreeMap<>();

  @TempDir private Path directory;

  @BeforeAll
  static void readTheJar() throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      for (JarEntry entry : jar.stream().filter(each -> !each.isDirectory()).toList()) {
        FILES.put(entry.getName(), jar.getInputStream(entry).readAllBytes());
      }
    }
  }

  @Test
  void everyFileIsTheApiOrRelocated() throws IOException {
    assertThat(Files.size(JAR)).isLessThanOrEqualTo(25_000_000);
    assertThat(FILES.keySet())
        .filteredOn(
            Predicate.not(
                Pattern.compile(
                        API
                            + "|io/balsa/shaded/.+|META-INF/services/io\\.balsa\\.shaded\\..+"
                            + "|META-INF/(licenses|maven|sbom)/.+|META-INF/[\\w-]*spring.+")
                    .asMatchPredicate()))
        .containsExactly(
            "META-INF/LICENSE",
            "META-INF/MANIFEST.MF",
            "META-INF/NOTICE",
            "META-INF/THIRD-PARTY.txt",
            "module-info.class");
    assertThat(FILES.keySet())
        .filteredOn(
            name ->
                name.matches("io/balsa/shaded/(cli|junit5|micrometer|rxjava3|com/hazelcast)/.*"))
        .isEmpty();
  }

  @Test
  void noConstantNamesAClassPropertyOrResourceOfTheApplication() {
    Pattern foreign =
        Pattern.compile(
            "\\[*L?(io[./](netty|vertx)|com[./](google|fasterxml)"
                + "|org[./]springframework[./]security)[./]\\S*"
                + "|(vertx|vertxweb)\\.\\S*|/?META-INF/(vertx|io\\.netty|resources).*"
                + "|VERTXWEB_.*");
    assertThat(
            classes("(?!io/balsa/spring/).*")
                .flatMap(name -> constants(name).stream())
                .distinct()
                .filter(foreign.asMatchPredicate()))
        .isEmpty();
  }

  @Test
  void theSpringClassesUseTheApiAndTheMicrometerOfTheApplication() throws IOException {
    List<String> types =
        classes("io/balsa/spring/.*").flatMap(name -> constants(name).stream()).toList();
    assertThat(types).contains("io/micrometer/core/instrument/binder/MeterBinder");
    assertThat(constants("io/balsa/gauges/GaugeSampler.class"))
        .contains("io/micrometer/core/instrument/Gauge");
    assertThat(types)
        .filteredOn(type -> type.matches("io/balsa/[\\w/$]+"))
        .allMatch(type -> (type + ".class").matches(API) && FILES.containsKey(type + ".class"));
    try (Stream<Path> files = Files.walk(Path.of("src/main/resources/META-INF"))) {
      assertThat(files.filter(Files::isRegularFile).filter(f -> f.toString().contains("spring")))
          .isNotEmpty()
          .allSatisfy(
              file ->
                  assertThat(file)
                      .hasBinaryContent(
                          FILES.get(Path.of("src/main/resources").relativize(file).toString())));
    }
  }

  @Test
  void noPublicSignatureHasARelocatedType() {
    List<String> arguments = new ArrayList<>(List.of("-protected", "-cp", JAR.toString()));
    classes(API).forEach(name -> arguments.add(name.replace(".class", "")));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new));
    assertThat(text.toString().split("Compiled from .*\n"))
        .filteredOn(type -> type.startsWith("public "))
        .anyMatch(type -> type.startsWith("public class io.balsa.jdk.BalsaStore "))
        .noneMatch(type -> type.contains("io.balsa.shaded"));
  }

  @Test
  void theModuleExportsOnlyTheApi() {
    ModuleDescriptor module =
        ModuleDescriptor.read(ByteBuffer.wrap(FILES.get("module-info.class")));
    assertThat(module.name()).isEqualTo("io.balsa");
    assertThat(module.exports())
        .extracting(ModuleDescriptor.Exports::source)
        .containsExactlyInAnyOrder(
            "io.balsa.client",
            "io.balsa.jdk",
            "io.balsa.machine",
            "io.balsa.shedlock",
            "io.balsa.spring");
  }

  @Test
  void thePomHasSlf4jAsItsOnlyDependency() throws IOException {
    String pom = Files.readString(JAR.resolveSibling("pom.xml"));
    assertThat(pom).contains("<version>" + VERSION + "</version>").doesNotContain("${");
    assertThat(Pattern.compile("<artifactId>(.*)<").matcher(pom).results().map(id -> id.group(1)))
        .containsExactly("balsa-shaded", "slf4j-api");
  }

  @Test
  void theLicencesAreThoseOfWhatIsBundled() throws IOException {
    assertThat(text("META-INF/LICENSE")).isEqualTo(Files.readString(Path.of("LICENSE")));
    assertThat(text("META-INF/NOTICE")).contains("The Balsa authors", "Jackson");
    assertThat(text("META-INF/THIRD-PARTY.txt"))
        .contains("\nio.vertx:vertx-core:", "\norg.webjars.npm:uplot:")
        .contains("\ncom.google.protobuf (BSD-3-Clause)\n", "Copyright 2008 Google Inc.")
        .doesNotContain(
            "hazelcast", "log4j", "slf4j", "micrometer", "awssdk", "rxjava", "telemetry");
    assertThat(FILES.keySet()).anyMatch(name -> name.matches("META-INF/licenses/uplot.*/LICENSE"));
  }

  @Test
  void scannersFindEachBundledLibraryWithItsVersion() {
    JsonObject sbom = new JsonObject(text("META-INF/sbom/balsa-shaded.cdx.json"));
    List<JsonObject> libraries =
        sbom.getJsonArray("components").stream().map(JsonObject.class::cast).toList();

    assertThat(sbom.getString("bomFormat")).isEqualTo("CycloneDX");
    assertThat(libraries)
        .extracting(library -> library.getString("purl"))
        .contains("pkg:maven/io.vertx/vertx-core@" + VertxInternal.version())
        .anyMatch(purl -> purl.startsWith("pkg:maven/io.netty/netty-codec-http2@4.2."))
        .noneMatch(purl -> purl.contains("hazelcast"));
    for (JsonObject library : libraries) {
      String folder = library.getString("group") + "/" + library.getString("name");
      assertThat(text("META-INF/maven/" + folder + "/pom.properties"))
          .contains("version=" + library.getString("version") + "\n");
    }
  }

  @Test
  void membersIgnoreTheLibrariesAndSettingsOfTheApplication() throws Exception {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    for (String service : List.of("VertxServiceProvider", "JsonFactory", "VerticleFactory")) {
      Files.writeString(services.resolve("io.vertx.core.spi." + service), "no.such.Provider\n");
    }

    List<String> lines =
        run(
                "static",
                "-cp",
                path(directory, JAR, libraries(APPLICATION_LIBRARIES), application()),
                "-Xlog:class+load:file=classes.log",
                "-Dvertx.jackson.defaultReadMaxStringLength=1",
                "-Dvertx.logger-delegate-factory-class-name=no.such.Logger",
                "-Dio.netty.bootstrap.extensions=serviceload",
                "-Dio.netty.allocator.maxOrder=99")
            .ok()
            .lines()
            .toList();

    assertThat(lines)
        .contains("replicated v", "authenticated v", "backup with a checksum of 32", "down 0")
        .contains("quota 2");
    assertThat(lines)
        .filteredOn(line -> line.startsWith("property "))
        .contains("property io.balsa.shaded.io.netty.allocator.type")
        .filteredOn(line -> !line.startsWith("property io.balsa.shaded."))
        .noneMatch(line -> line.matches("(?i).*(netty|vertx|jackson|protobuf|jose4j).*"));
    assertThat(lines)
        .filteredOn(line -> line.matches("thread .*vert.*"))
        .isNotEmpty()
        .allMatch(line -> line.startsWith("thread balsa-"));
    List<String> loaded = Files.readAllLines(directory.resolve("classes.log"));
    assertThat(loaded)
        .filteredOn(line -> line.contains(System.getProperty("maven.repository")))
        .isNotEmpty()
        .filteredOn(line -> !line.matches(".*/slf4j-[^/]*"))
        .isEmpty();
    // Vert.x finds this class by a name that it concatenates.
    assertThat(loaded)
        .anyMatch(
            line ->
                line.contains(" io.balsa.shaded.io.vertx.core.logging.SLF4JLogDelegateFactory "));
  }

  @Test
  @Tag("slow")
  void membersRunOnTheModulePath() throws Exception {
    Output output = runAsModule("static", application());

    assertThat(output.ok().lines()).contains("replicated v", "authenticated v");
    assertThat(output.err().lines())
        .filteredOn(line -> !line.startsWith("SLF4J"))
        .singleElement()
        .asString()
        .startsWith("Balsa logs nothing, because SLF4J has no provider");
  }

  @Test
  @Tag("slow")
  void membersRunInARuntimeImageOfJlink() throws Exception {
    Path image = directory.resolve("image");
    Subprocess.run(
            System.getProperty("java.home") + "/bin/jlink",
            "-J-XX:TieredStopAtLevel=1",
            "--module-path=" + path(JAR, libraries("slf4j-api-.*")),
            // The application's HTTP client, and the algorithms of its certificates.
            "--add-modules=io.balsa,java.net.http,jdk.crypto.ec",
            "--output=" + image)
        .ok();

    assertThat(run(image, "static", "-cp", application()).ok().lines())
        .contains("replicated v", "authenticated v");
  }

  @Test
  void aTestStoreRunsOnTheModulePathAndLetsTheJvmEnd() throws Exception {
    Output output =
        Subprocess.run(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "--module-path=" + path(JAR, libraries("slf4j-api-.*")),
            "--add-modules=io.balsa",
            "--class-path=" + application(),
            ShadedTestStore.class.getName());

    assertThat(output.ok().lines())
        .filteredOn(line -> line.length() == 1)
        .containsExactly("a", "b");
  }

  @Test
  void discoveryWithoutHazelcastIsRefusedWithTheCure() throws Exception {
    assertThat(runAsModule("hazelcast", application()).ok())
        .startsWith("refused: ")
        .contains("add the dependency com.hazelcast:hazelcast");
  }

  @Test
  @Tag("slow")
  void discoveryUsesTheHazelcastOfTheApplication() throws Exception {
    assertThat(runAsModule("hazelcast", path(application(), libraries("hazelcast-.*"))).ok())
        .contains("discovered, revision 2");
  }

  @Test
  @Tag("slow")
  void aModuleTakesLocksBesideSpringOnTheClassPath() throws Exception {
    String spring = libraries("(spring-core|spring-tx|commons-logging)-.*");
    assertThat(spring).contains("spring-tx");

    assertThat(runAsModule("static", path(application(), spring)).ok().lines())
        .contains("replicated v");
  }

  private Output runAsModule(String discovery, String classPath) throws Exception {
    String modules = path(JAR, libraries("slf4j-api-.*"));
    return run(discovery, "-p", modules, "--add-modules", "io.balsa", "-cp", classPath);
  }

  private Output run(String discovery, String... jvmOptions) throws Exception {
    return run(Path.of(System.getProperty("java.home")), discovery, jvmOptions);
  }

  private Output run(Path javaHome, String discovery, String... jvmOptions) throws Exception {
    new TestAuthority(directory, "ca").issue("peer");
    List<String> command = new ArrayList<>(List.of(javaHome + "/bin/java"));
    command.addAll(BalsaJar.JVM_OPTIONS);
    command.addAll(List.of(jvmOptions));
    command.addAll(List.of(ShadedApplication.class.getName(), discovery));
    Stream.generate(Ports::free).limit(5).map(String::valueOf).forEach(command::add);
    return Subprocess.run(new ProcessBuilder(command).directory(directory.toFile()));
  }

  private static String application() throws Exception {
    return Path.of(
            ShadedApplication.class.getProtectionDomain().getCodeSource().getLocation().toURI())
        .toString();
  }

  /** The jars of this test's class path whose names match. */
  private static String libraries(String names) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(jar -> jar.endsWith(".jar") && Path.of(jar).getFileName().toString().matches(names))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static String path(Object... entries) {
    return Arrays.stream(entries)
        .map(String::valueOf)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static String text(String file) {
    return new String(FILES.get(file), StandardCharsets.UTF_8);
  }

  private static Stream<String> classes(String names) {
    return FILES.keySet().stream()
        .filter(name -> name.endsWith(".class"))
        .filter(Pattern.compile(names).asMatchPredicate());
  }

  /** The texts of a constant pool: names, descriptors and strings (JVMS 4.4). */
  private static List<String> constants(String classFile) {
    List<String> texts = new ArrayList<>();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(FILES.get(classFile)))) {
      in.skipNBytes(8);
      for (int left = in.readUnsignedShort() - 1; left > 0; left--) {
        switch (in.readUnsignedByte()) {
          case 1 -> texts.add(in.readUTF());
          case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
          case 15 -> in.skipNBytes(3);
          case 5, 6 -> {
            in.skipNBytes(8);
            left--; // Takes two slots.
          }
          default -> in.skipNBytes(4);
        }
      }
    } catch (IOException e) {
      throw new AssertionError("reading " + classFile, e);
    }
    return texts;
  }
}
