package io.balsa.cluster.platforms;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenProject.Program;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Balsa on a JDK for Windows, under Wine. {@code docs/develop.md} says how to get both. */
@Tag("slow")
@Tag("packaged")
class WindowsTest {
  private static final Path JDK =
      Path.of(
          System.getProperty(
              "windows.jdk",
              System.getProperty("user.home") + "/.cache/balsa/windows-jdk/Library/lib/jvm"));
  private static final int MAJOR_VERSION_OFFSET = 6;
  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  @RegisterExtension static final Servers servers = new Servers();

  private static final List<Program> programs = new ArrayList<>();
  private static Path home;

  @BeforeAll
  static void install() throws IOException {
    assumeTrue(Subprocess.isInstalled("wine"), "wine is not installed");
    assumeTrue(Files.exists(JDK.resolve("bin/java.exe")), "no JDK for Windows in " + JDK);
    home =
        Files.createDirectories(
            servers.directory().resolve("Program Files (x86)").toAbsolutePath());
    Path jar = Files.copy(BalsaJar.jar(), home.resolve("balsa.jar"));
    try (FileSystem content = FileSystems.newFileSystem(jar)) {
      copyForJava24(content.getPath("io/balsa"), content.getPath("io/balsa"));
    }
    Files.copy(BalsaJar.jar().resolveSibling("balsa.cmd"), home.resolve("balsa.cmd"));
    start("wine", "wineboot", "--init").output(0);
  }

  @AfterAll
  static void deleteThePrefix() {
    Servers.deleteAll(servers.directory().resolve("wine"));
  }

  @AfterEach
  void killAll() throws IOException {
    // Kills only the processes of this Wine prefix. The kill fails if there are none.
    start("sh", "-c", "wineserver --kill; wineserver --wait").output(0);
    until(
        "the killed programs have ended",
        () -> programs.stream().noneMatch(program -> program.process().isAlive()));
  }

  @Test
  void theTestsOfStorageRestoreAndEmbeddedMembersPass() throws IOException {
    Path classes = home.resolve("classes");
    copyForJava24(Path.of("target/classes"), classes);
    copyForJava24(Path.of("target/test-classes"), classes);
    String classPath =
        Stream.of((classes + ":" + System.getProperty("java.class.path")).split(":"))
            .map(entry -> "Z:" + Path.of(entry).toAbsolutePath())
            .collect(Collectors.joining(";"));
    Path options = Files.writeString(home.resolve("options"), "-cp \"" + classPath + "\"");
    List<String> words = new ArrayList<>(List.of("wine", JDK.resolve("bin/java.exe").toString()));
    words.addAll(MavenProject.QUICK_JVM);
    words.addAll(List.of("-Xmx1g", "@Z:" + options, JUnitProgram.class.getName()));
    Stream.of(
            "storage",
            "engine.disk",
            "restore",
            "junit5",
            "jdk.TemporaryMemberTest",
            "member.MemberTest")
        .forEach(name -> words.add("io.balsa." + name));

    // Some tests read files of the repository.
    String output = startIn(Path.of(""), words).output(0, Duration.ofMinutes(10));

    assertThat(output).containsPattern("\\b[1-9]\\d{2,} tests successful");
  }

  @Test
  void threeMembersTransferASnapshotSurviveAKillAndAreRestored() throws IOException {
    List<String> clients = Stream.generate(Ports::freeUrl).limit(3).toList();
    List<String> peers = Stream.generate(Ports::freeUrl).limit(3).toList();
    Map<String, String> written = new TreeMap<>();
    member(0, clients, peers);
    member(1, clients, peers);
    awaitReady(clients.get(0));
    try (BalsaStore store = BalsaStore.connect(clients.get(0), clients.get(1))) {
      for (int i = 0; i < 600; i++) {
        written.put("k" + i % 200, ("v" + i).repeat(2_000));
        store.put("k" + i % 200, written.get("k" + i % 200));
      }
    }

    killAll(); // After a restart, the members lack the log before their last snapshots.
    for (int i = 0; i < 3; i++) {
      member(i, clients, peers);
    }
    assertHas(clients.get(2), written);
    assertThat(Http.send("GET", clients.get(2) + "/metrics", "").body().lines())
        .anyMatch(line -> line.matches("balsa_snapshots_installed\\S* [1-9].*"));
    balsa("snapshot", "save", "a backup.db", "--endpoints", clients.get(2)).output(0);

    killAll();
    List<String> place =
        List.of(
            "--name", "r", "--data-dir", "restored", "--initial-advertise-peer-urls", peers.get(0));
    balsa(List.of("snapshot", "restore", "a backup.db"), place).output(0);
    balsa(
        List.of(
            "server", "--listen-client-urls", clients.get(0), "--listen-peer-urls", peers.get(0)),
        place);
    assertHas(clients.get(0), written);
    assertThat(balsa("get", "missing", "--endpoints", clients.get(0)).output(4))
        .contains("does not exist");
  }

  @Test
  void aShortCommandKeepsOnlyTheHeapsLimitsAndThePropertiesOfJavaOpts() throws IOException {
    String options =
        "JAVA_OPTS=-Xmx64m -javaagent:missing.jar  -verbose:gc -Dcom.sun.management.test=1"
            + " -Dtest.a=\"b (c) & d!\" \"-Dtest.e=f -Xms1g\"";
    String shown = "JDK_JAVA_OPTIONS=-XshowSettings:all -XX:+UseSerialGC";

    String output = start(options, shown, "wine", "cmd", "/c", "balsa.cmd", "version").output(0);

    assertThat(output)
        .contains("Max. Heap Size: 64.00M", "test.a = b (c) & d!", "test.e = f -Xms1g")
        .doesNotContain("management.test", "[gc]");
    assertThat(start(options, "wine", "cmd", "/c", "balsa.cmd", "server", "--help").output(1))
        .contains("missing.jar");
  }

  /**
   * Copies the classes of a folder, and marks them as classes of Java 24, because a JDK 25 for
   * Windows is not available from every package source. Their code stays as it is.
   */
  private static void copyForJava24(Path folder, Path destination) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer.wrap(bytes).putShort(MAJOR_VERSION_OFFSET, (short) ClassFile.JAVA_24_VERSION);
        Path copy = destination.resolve(folder.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.write(copy, bytes);
      }
    }
  }

  private static void member(int index, List<String> clients, List<String> peers)
      throws IOException {
    String founders =
        IntStream.range(0, peers.size())
            .mapToObj(i -> "n" + i + "=" + peers.get(i))
            .collect(Collectors.joining(","));
    balsa(
        List.of("server", "--name", "n" + index, "--data-dir", "data of n" + index),
        List.of(
            "--listen-client-urls=" + clients.get(index),
            "--listen-peer-urls=" + peers.get(index),
            "--initial-cluster=" + founders,
            "--snapshot-count=100"));
  }

  private static void awaitReady(String url) {
    until(
        url + " is ready",
        START_LIMIT,
        () -> Subprocess.run("curl", "-sfm", "5", url + "/readyz").exitCode() == 0);
  }

  private static void assertHas(String url, Map<String, String> written) {
    awaitReady(url);
    try (BalsaStore store = BalsaStore.connect(url)) {
      assertThat(
              store.list("k").stream()
                  .collect(Collectors.toMap(Item::key, Item::text))
                  .equals(written))
          .as("%s has all values", url)
          .isTrue();
    }
  }

  private static Program balsa(String... arguments) throws IOException {
    return balsa(List.of(arguments), List.of());
  }

  /** Runs a command through the launcher, from a folder whose name needs quotes. */
  private static Program balsa(List<String> command, List<String> options) throws IOException {
    List<String> words = new ArrayList<>(List.of("wine", "cmd", "/c", "balsa.cmd"));
    words.addAll(command);
    words.addAll(options);
    return startIn(home, words);
  }

  private static Program start(String... command) throws IOException {
    return startIn(home, List.of(command));
  }

  private static Program startIn(Path directory, List<String> command) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "env",
                "--chdir=" + directory.toAbsolutePath(),
                "WINEPREFIX=" + home.resolveSibling("wine"),
                "WINEDEBUG=-all",
                "JAVA_HOME=Z:" + JDK.toString().replace('/', '\\'),
                "JAVA_OPTS=-Xmx512m " + String.join(" ", MavenProject.QUICK_JVM)));
    words.addAll(command);
    Program program = servers.closeLater(MavenProject.start(home, words));
    programs.add(program);
    return program;
  }
}
