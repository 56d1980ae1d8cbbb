package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.GuestPrograms.Client;
import io.balsa.GuestPrograms.EntryPoints;
import io.balsa.GuestPrograms.Member;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Balsa in JVMs whose libraries an application has chosen: other versions, fewer, or as modules.
 * The build copies the jars of those versions to {@code target/old-libraries}.
 */
@Tag("extended")
class GuestTest {
  // The artifacts that are needed at run time: docs/compatibility.md lets users exclude the others.
  private static final String CLIENT =
      "vertx-core(-logging)?|netty-(?!.*epoll).*|jackson-core|slf4j-api";
  // Without a provider, SLF4J would discard the errors that Balsa logs.
  private static final String LOGGING = "|log4j-(api|core|slf4j2-impl)";
  private static final String MEMBER =
      CLIENT
          + "|vertx-(web|web-common|auth-common|(eventbus-)?bridge-common|grpc-.*)"
          + "|protobuf-java(-util)?|guava|failureaccess|gson|spring-security-crypto"
          + "|jose4j|HdrHistogram|uplot";
  private static final String JUNIT = "|junit-jupiter-api|junit-platform-commons";
  private static final String RX = "|rxjava|reactive-streams|vertx-rx-.*";

  private static final String CURE =
      ", or use io.balsa:balsa-shaded, which brings its own libraries";

  private static final String LINKAGE_ERROR =
      "(Linkage|NoClassDefFound|NoSuchMethod|NoSuchField|IllegalAccess|AbstractMethod|IncompatibleClassChange|ExceptionInInitializer|Verify)Error";
  private static final String SCARCE_MEMORY = "-XX:MaxDirectMemorySize=10M";

  @TempDir Path directory;
  private String log; // The last program has written this to standard error.

  @BeforeEach
  void logWarningsToStandardError() throws IOException {
    Files.write(
        directory.resolve("log.properties"),
        List.of(
            "appender.err.type=Console",
            "appender.err.name=err",
            "appender.err.target=SYSTEM_ERR",
            "rootLogger=WARN, err"));
  }

  @Test
  void aMemberRunsWithoutOptionalLibraries() {
    assertServes(run(classPath(libraries(MEMBER + LOGGING)), Member.class, memberArguments()));
    assertThat(log).doesNotContain("SLF4J");
  }

  @Test
  void discoveryWithoutHazelcastNamesTheDependency() {
    assertThat(call(classPath(libraries(MEMBER + JUNIT)), "hazelcast"))
        .singleElement()
        .asString()
        .contains("add the dependency com.hazelcast:hazelcast");
  }

  @Test
  void hazelcastsRequestForJvmOptionsGoesToTheApplicationsLogger() {
    List<Path> libraries = libraries(MEMBER + LOGGING + "|hazelcast|vertx-hazelcast");
    String[] arguments = {directory.resolve("data").toString(), Ports.freeUrl(), "" + Ports.free()};

    assertThat(run(classPath(libraries), GuestPrograms.WithHazelcast.class, arguments)).isEmpty();
    assertThat(log).contains("--add-opens");
  }

  @ParameterizedTest
  @CsvSource({
    "'', 2.x",
    "slf4j-simple-1.7.36, 2.x", // SLF4J 2 ignores this provider.
    "slf4j-api-1.7.36, 1.7.x"
  })
  void membersWithoutALogProviderNameTheDependencyOnce(String jars, String version) {
    run(classPathWithSlf4j(jars), GuestPrograms.TwoStarts.class);

    assertThat(log.lines().filter(line -> line.contains("Balsa")))
        .singleElement()
        .asString()
        .contains("org.slf4j:slf4j-simple, in version " + version, "scope runtime");
  }

  @ParameterizedTest
  @ValueSource(strings = {"slf4j-nop-2.0.17", "slf4j-api-1.7.36 slf4j-nop-1.7.36"})
  void membersStaySilentWithSlf4jNop(String jars) {
    assertThat(run(classPathWithSlf4j(jars), GuestPrograms.TwoStarts.class)).isEmpty();

    assertThat(log).doesNotContain("Balsa", "SLF4J");
  }

  /**
   * Returns a member's class path with these jars, which replace SLF4J's API if they include it.
   */
  private static List<String> classPathWithSlf4j(String jars) {
    List<Path> libraries = new ArrayList<>(libraries(MEMBER));
    libraries.removeIf(jar -> jars.contains("slf4j-api") && artifact(jar).equals("slf4j-api"));
    Path folder = folderOf(GuestPrograms.class).resolveSibling("old-libraries");
    Stream.of(jars.split(" "))
        .filter(name -> !name.isEmpty())
        .forEach(name -> libraries.add(folder.resolve(name + ".jar")));
    return classPath(libraries);
  }

  @Test
  void aMemberLoadsEachApiAtItsFirstRequest() throws IOException {
    List<String> options = new ArrayList<>(classPath(libraries(MEMBER)));
    options.add("-Xlog:class+load:file=classes.log:none");

    run(options, GuestPrograms.FirstUse.class, memberArguments());

    List<String> loaded = Files.readAllLines(directory.resolve("classes.log"));
    String[] ofHttp = {"io.balsa.api.http.", "io.vertx.ext.web.", "com.fasterxml."};
    String[] ofEtcd = {"io.balsa.api.etcd."};
    String[] ofNeither = {
      "com.google.gson.", "io.balsa.client.link.http.", "org.jose4j.jwt.", "sun.security.ssl."
    };
    assertThat(before(GuestPrograms.FirstUse.Embedded.class, loaded))
        .filteredOn(isIn(ofHttp).or(isIn(ofEtcd)).or(isIn(ofNeither)))
        .isEmpty();
    assertThat(before(GuestPrograms.FirstUse.OverHttp.class, loaded))
        .anyMatch(isIn(ofHttp))
        .filteredOn(isIn(ofEtcd).or(isIn(ofNeither)))
        .isEmpty();
    assertThat(loaded).anyMatch(isIn(ofEtcd));
  }

  private static List<String> before(Class<?> mark, List<String> loaded) {
    assertThat(loaded).anyMatch(isIn(mark.getName()));
    return loaded.stream().takeWhile(isIn(mark.getName()).negate()).toList();
  }

  private static Predicate<String> isIn(String... packages) {
    return line -> Stream.of(packages).anyMatch(line::startsWith);
  }

  @Test
  void vertx4IsRefusedAtEveryEntryPoint() throws IOException {
    List<Path> libraries = older("vertx-core-4.*", libraries(CLIENT + JUNIT));
    String member =
        refusal("member needs Vert.x 5.1 or later, found 4.5.27: upgrade to Vert.x 5.2");
    String client =
        refusal("client needs Vert.x 5.0 or later, found 4.5.27: upgrade to Vert.x 5.2");

    assertThat(
            call(
                classPath(libraries),
                "start",
                "extension",
                "jdkStart",
                "create",
                "onEventBus",
                "jdkConnect"))
        .containsExactly(
            "start: " + member,
            "extension: " + member,
            "jdkStart: " + member,
            "create: " + client,
            "onEventBus: " + client,
            "jdkConnect: " + client);
  }

  @Test
  void vertx50IsRefusedForMembersOnly() throws IOException {
    List<Path> libraries = older("vertx-core-5.0.7.*", libraries(CLIENT + JUNIT + RX));
    String member = refusal("member needs Vert.x 5.1 or later, found 5.0.7: upgrade to Vert.x 5.2");

    assertThat(
            call(
                classPath(libraries),
                "start",
                "verticle",
                "rxStart",
                "extension",
                "jdkStart",
                "create",
                "onEventBus"))
        .containsExactly(
            "start: " + member,
            "verticle: " + member,
            "rxStart: " + member,
            "extension: " + member,
            "jdkStart: " + member,
            "create: accepted",
            "onEventBus: accepted");
  }

  /** An application that creates Vert.x itself fails before it calls Balsa. */
  @Test
  void netty41IsRefusedWhereBalsaCreatesVertx() throws IOException {
    List<Path> libraries = older("netty-.*-4.1.135.*", libraries(CLIENT + JUNIT));
    String needs = " needs Netty 4.2 or later, found 4.1.135.Final: upgrade to Netty 4.2.16";

    assertThat(call(classPath(libraries), "extension", "jdkStart", "jdkConnect"))
        .containsExactly(
            "extension: " + refusal("member" + needs),
            "jdkStart: " + refusal("member" + needs),
            "jdkConnect: " + refusal("client" + needs));
  }

  @Test
  void vertx52OnNetty4215IsRefusedWhereItNeedsHttp() throws IOException {
    List<Path> libraries = older("netty-.*-4.2.15.*", libraries(CLIENT + JUNIT));
    String needs =
        " on this Vert.x needs Netty 4.2.16 or later, found 4.2.15.Final: upgrade to Netty 4.2.16";

    assertThat(call(classPath(libraries), "jdkStart", "jdkConnect", "onEventBus"))
        .containsExactly(
            "jdkStart: " + refusal("member" + needs),
            "jdkConnect: " + refusal("client" + needs),
            "onEventBus: accepted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vertx-core-5.1.0.*|netty-.*-4.2.15.*", "netty-.*-4.2.16.*"})
  void aMemberRunsOnTheOldestSupportedVersions(String jars) throws IOException {
    List<Path> libraries = older(jars, libraries(MEMBER + LOGGING));

    assertServes(run(classPath(libraries), Member.class, memberArguments()));
    assertThat(log).doesNotContain("not tested");
  }

  @Test
  void aMemberOnVertx523ServesTheHttpClientOfTheJdk() throws IOException {
    List<Path> libraries = older("vertx-core-5.2.3.*", libraries(MEMBER + LOGGING));

    assertThat(run(classPath(libraries), GuestPrograms.JdkHttpClient.class, memberArguments()))
        .containsExactly("read welcome", "PUT 200", "GET 200", "PUT 200", "GET 200");
    assertThat(log).doesNotContain("not tested");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.10.0", "6.0.0.CR1"})
  void aNewerVertxGetsOneWarning(String version) throws IOException {
    Path newer = directory.resolve("newer");
    Path folder = Files.createDirectories(newer.resolve("META-INF/vertx"));
    Files.writeString(folder.resolve("vertx-version.txt"), version);
    List<Path> libraries = new ArrayList<>(libraries(CLIENT + JUNIT + LOGGING));
    libraries.add(0, newer);

    assertThat(call(classPath(libraries), "create", "onEventBus"))
        .containsExactly("create: accepted", "onEventBus: accepted");
    assertThat(log).containsOnlyOnce("not tested with Vert.x " + version);
  }

  private List<String> modulePath() throws IOException {
    // An empty automatic module, patched with the classes, stands for the jar.
    Path balsa = directory.resolve("io.balsa.jar");
    new JarOutputStream(Files.newOutputStream(balsa), new Manifest()).close();
    List<Path> libraries = libraries(MEMBER + LOGGING + "|vertx-codegen-api|jspecify");
    List<String> options = new ArrayList<>();
    options.add("--module-path=" + joined(Stream.concat(Stream.of(balsa), libraries.stream())));
    options.add("--patch-module=io.balsa=" + joined(classes()));
    options.add("--add-modules=io.balsa,io.vertx.core");
    options.add(SCARCE_MEMORY);
    return options;
  }

  @Test
  void onTheModulePathAMemberRunsWithTheOptionsThatItsRefusalNames() throws IOException {
    List<String> options = modulePath();

    String refusal = call(options, "start").get(0);

    assertThat(refusal)
        .contains(
            "a Balsa member cannot access", "use io.balsa:balsa-shaded", "start the JVM with --");
    options.addAll(List.of(refusal.substring(refusal.indexOf("--")).split(" ")));
    assertServes(run(options, Member.class, memberArguments()));
    assertThat(log).doesNotContain("cannot access");
  }

  /** On the module path, Vert.x is not resolved for an application that requires only Balsa. */
  @Test
  void theJdkEntryPointsLinkWithoutVertx() throws IOException {
    URL[] balsa = {folderOf(Balsa.class).toUri().toURL()};
    try (URLClassLoader alone = new URLClassLoader(balsa, ClassLoader.getPlatformClassLoader())) {
      assertThat(List.of("BalsaMember", "BalsaStore", "MemberSettings", "ClientSettings"))
          .allSatisfy(
              name ->
                  assertThatNoException()
                      .isThrownBy(() -> Class.forName("io.balsa.jdk." + name, true, alone)));
    }
  }

  @Nested
  class WithACluster {
    @TempMember TestMember member;

    @Test
    void aClientRunsOnTheCoreOfVertx50Alone() throws IOException {
      List<Path> libraries = older("vertx-core-5.0.7.*", libraries(CLIENT));

      assertThat(run(classPath(libraries), Client.class, member.url()))
          .containsExactly("read welcome");
    }

    /** Vert.x stalls the verticle after such a wait in all releases before 5.2.4. */
    @Test
    void aVirtualThreadVerticleOnVertx51GoesOnAfterItsTimedWaitsHaveExpired() throws IOException {
      List<Path> libraries = older("vertx-core-5.1.0.*", libraries(CLIENT));

      assertThat(run(classPath(libraries), GuestPrograms.ExpiredWaits.class, member.url()))
          .containsOnly("expired", "goes on");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:MaxDirectMemorySize=1G", SCARCE_MEMORY})
    void aClientOnTheOldestSupportedVersionsDetectsAFrozenMember(String memory) throws IOException {
      List<Path> libraries =
          older("vertx-core-5.0.0.*|netty-.*-4.2.1.Final.*", libraries(CLIENT + LOGGING));
      List<String> options = new ArrayList<>(classPath(libraries));
      options.add(memory);
      FaultyProxy proxy = FaultyProxy.start(member.vertx(), member.port());
      Subprocess client =
          new Subprocess(java(options, GuestPrograms.PatientClient.class, proxy.url()));
      try {
        client.expect("read welcome");
        proxy.freezeOpenConnections();
        client.tellNoMore();

        assertThat(printed(client.output().join())).contains("read again welcome");
      } finally {
        client.end();
        proxy.stop();
      }
    }

    @Test
    void onTheModulePathAClientRunsWithTheOptionsThatItsRefusalNames() throws IOException {
      List<String> options = modulePath();
      options.add("--add-modules=ALL-DEFAULT,org.slf4j,com.fasterxml.jackson.core");

      List<String> refusals = call(options, "create", "onEventBus");

      assertThat(refusals).hasSize(2).allMatch(each -> each.contains("client cannot access"));
      String refusal = refusals.get(0);
      options.addAll(List.of(refusal.substring(refusal.indexOf("--")).split(" ")));
      assertThat(run(options, Client.class, member.url())).containsExactly("read welcome");
    }
  }

  private static void assertServes(List<String> printed) {
    assertThat(printed)
        .contains(
            "read welcome",
            "# TYPE balsa_info gauge",
            "# TYPE etcd_server_proposals_committed_total gauge",
            "balsa_store_quota_bytes 2.147483648E9",
            "# TYPE balsa_http_requests_seconds histogram",
            "# TYPE etcd_network_client_grpc_sent_bytes_total counter")
        .anyMatch(line -> line.contains("\"value\":\"d2VsY29tZQ==\""));
  }

  private String[] memberArguments() {
    return new String[] {directory.resolve("data").toString(), Ports.freeUrl(), Ports.freeUrl()};
  }

  private static String refusal(String text) {
    return "java.lang.IllegalStateException: a Balsa " + text + CURE;
  }

  private List<String> call(List<String> options, String... entryPoints) {
    return run(options, EntryPoints.class, entryPoints);
  }

  private List<String> run(List<String> options, Class<?> program, String... arguments) {
    return printed(Subprocess.run(java(options, program, arguments)));
  }

  private ProcessBuilder java(List<String> options, Class<?> program, String... arguments) {
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dlog4j2.configurationFile=" + directory.resolve("log.properties"),
            "-Djava.io.tmpdir=" + directory);
    java.command().addAll(options);
    java.command().add(program.getName());
    java.command().addAll(List.of(arguments));
    return java.directory(directory.toFile());
  }

  private List<String> printed(Output output) {
    log = output.err();
    assertThat(output.out() + log).doesNotContainPattern(LINKAGE_ERROR);
    return output.ok().lines().toList();
  }

  private static List<String> classPath(List<Path> libraries) {
    return List.of("-cp", joined(Stream.concat(classes(), libraries.stream())));
  }

  private static Stream<Path> classes() {
    return Stream.of(folderOf(Balsa.class), folderOf(GuestPrograms.class));
  }

  private static Path folderOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  private static String joined(Stream<Path> paths) {
    return paths.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** The jars of this JVM whose artifact id matches. */
  private static List<Path> libraries(String artifacts) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(path -> path.toString().endsWith(".jar") && artifact(path).matches(artifacts))
        .toList();
  }

  /** Replaces libraries by those jars of other versions whose file name matches. */
  private static List<Path> older(String files, List<Path> libraries) throws IOException {
    List<Path> replaced = new ArrayList<>(libraries);
    try (Stream<Path> all =
        Files.walk(folderOf(GuestPrograms.class).resolveSibling("old-libraries"))) {
      for (Path jar : all.filter(path -> path.getFileName().toString().matches(files)).toList()) {
        replaced.replaceAll(current -> artifact(current).equals(artifact(jar)) ? jar : current);
      }
    }
    assertThat(replaced).as("libraries after " + files).isNotEqualTo(libraries);
    return replaced;
  }

  private static String artifact(Path jar) {
    return jar.getFileName().toString().replaceFirst("-\\d.*", "");
  }
}
