package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in a real shell, with a Java that prints its arguments, one a line. */
@Tag("extended")
class LauncherTest {
  private static final String JAVA =
      """
      #!/bin/sh
      case "$*" in *' -version') exec '%s/bin/java' "$@" ;; esac
      printf '%%s\\n' "$@" "LC_ALL=$LC_ALL"
      """;
  private static final String SMALL = "JAVA_OPTS='-XX:ActiveProcessorCount=3 -Xmx200m' ";
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final String SERIAL = "-XX:+UseSerialGC";
  private static final String INLINING = "-XX:MaxInlineLevel=9";
  private static final String PAUSES = "-XX:MaxNewSize=96m";

  @TempDir Path directory;
  private Path jar;
  private Path archive;
  private String sharing;

  @BeforeEach
  void install() throws IOException {
    Path home = Files.createDirectory(directory.toRealPath().resolve("my * balsa"));
    Files.copy(Path.of("src/main/sh/balsa"), home.resolve("balsa"));
    jar = Files.write(home.resolve("balsa.jar"), new byte[10]);
    archive = Files.write(home.resolve("balsa.jsa"), new byte[1_000]);
    Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("r--r--r--"));
    ClassArchive.stamp(archive, jar);
    sharing = "-XX:SharedArchiveFile=" + archive;

    Path java = Files.createDirectories(directory.resolve("my java/bin")).resolve("java");
    Files.writeString(java, JAVA.formatted(System.getProperty("java.home")));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    release("25.0.1", System.getProperty("java.runtime.version"));

    Path bin = Files.createDirectory(directory.resolve("bin"));
    Files.createSymbolicLink(directory.resolve("current"), home);
    Files.createSymbolicLink(bin.resolve("balsa"), Path.of("../current/balsa"));
    Files.createSymbolicLink(bin.resolve("java"), java);
  }

  private void release(String version, String build) throws IOException {
    Files.writeString(
        directory.resolve("my java/release"),
        "JAVA_RUNTIME_VERSION=\"%s\"\nJAVA_VERSION=\"%s\"\n".formatted(build, version));
  }

  private Output shell(String line) {
    String clean =
        "unset JAVA_HOME JAVA_OPTS JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS LC_ALL;"
            + " cd \"$0\"; PATH=$PWD/bin:$PATH; ";
    return Subprocess.run("sh", "-c", clean + line, directory.toString());
  }

  private List<String> run(String line) {
    Output command = shell(line);
    command.ok();
    return command.out().lines().toList();
  }

  @Test
  void findsItsJarThroughLinksAndPassesArgumentsUnchanged() {
    assertThat(run("balsa put 'a  b' '' '*' \\$x"))
        .containsSequence("-jar", jar.toString(), "put", "a  b", "", "*", "$x")
        .contains(sharing, "-Dbalsa.launcher=balsa");
    assertThat(run("current/balsa")).contains(sharing, "-Dbalsa.launcher=current/balsa");
    assertThat(run("cd current; sh balsa")).contains(sharing, jar.toString());
  }

  @Test
  void passesOptionsWithCharactersOfTheShellUnchanged() {
    assertThat(run("JAVA_OPTS=\"-Da='b'' -Dc=\\$(d);\\\\n%s\" balsa get \"it's\""))
        .containsSequence("-Da='b''", "-Dc=$(d);\\n%s", "-jar", jar.toString(), "get", "it's");
  }

  @Test
  void takesTheJavaOfJavaHome() throws IOException {
    Files.delete(directory.resolve("bin/java"));

    assertThat(run("JAVA_HOME='my java' balsa get")).contains(sharing);
    assertThat(shell("JAVA_HOME=none balsa get"))
        .isEqualTo(
            new Output(
                1, "balsa: JAVA_HOME is none, which has no bin/java: correct or unset it\n", ""));
  }

  @Test
  void refusesAJavaBelow25() throws IOException {
    for (String version : List.of("1.8.0_402", "9", "11.0.2", "17.0.1", "21", "24.0.2")) {
      release(version, version + "+9");
      String refusal =
          "balsa: my java/bin/java is Java %s: install Java 25 or later, or set JAVA_HOME\n";
      assertThat(shell("JAVA_HOME='my java' balsa get"))
          .isEqualTo(new Output(1, refusal.formatted(version), ""));
    }
    for (String version : List.of("25", "25.0.1", "26-ea", "30")) {
      release(version, version + "+9");
      assertThat(run("balsa get")).as(version).contains("-jar");
    }
  }

  @Test
  void namesAMissingJar() throws IOException {
    Files.delete(jar);
    assertThat(shell("balsa get").out()).contains(jar + " does not exist");
  }

  @Test
  void givesJavaALocaleOnlyIfItHasNone() {
    assumeTrue(shell("locale -a").out().contains("C.utf8"), "the locale C.UTF-8");

    assertThat(run("LC_ALL=C balsa get")).contains("LC_ALL=C.UTF-8");
    assertThat(run("LC_CTYPE= LANG= balsa get")).contains("LC_ALL=C.UTF-8");
    assertThat(run("LC_CTYPE= LANG=C.UTF-8 balsa get")).contains("LC_ALL=");
  }

  @Test
  void choosesOptionsByCommandAndMachine() {
    for (String command : BalsaCommand.SHORT_COMMANDS) {
      assertThat(run("balsa " + command)).contains(C1, SERIAL);
    }
    assertThat(run("balsa import")).doesNotContain(C1, SERIAL);
    assertThat(run(SMALL + "balsa server")).contains(INLINING, PAUSES).doesNotContain(C1, SERIAL);
    assertThat(run(SMALL + "balsa bench")).contains(C1, PAUSES);
    assertThat(run(SMALL.replace("200m", "190m") + "balsa server"))
        .contains(INLINING)
        .doesNotContain(PAUSES);
    String large = SMALL.replace("=3", "=4");
    assertThat(run(large + "balsa server")).doesNotContain(INLINING, PAUSES);
    assertThat(run(large + "balsa bench")).doesNotContain(C1);
    assertThat(run(large + "balsa dev")).contains(C1);
  }

  @Test
  void leavesOutOptionsOfAKindThatTheOperatorHasSetAnywhere() throws IOException {
    Files.writeString(directory.resolve("flags"), "-XX:+UseZGC\n");
    Files.writeString(directory.resolve("arguments"), "-XX:VMOptionsFile=flags\n");
    for (String way :
        List.of(
            "JAVA_OPTS=-XX:+UseZGC",
            "JDK_JAVA_OPTIONS='-Da=b \"-XX:+UseZGC\"'",
            "JAVA_TOOL_OPTIONS=-XX:+UseZGC",
            "_JAVA_OPTIONS=-XX:+UseZGC",
            "JAVA_OPTS=@flags",
            "JDK_JAVA_OPTIONS=@arguments")) {
      assertThat(run(way + " balsa get")).as(way).contains(C1, sharing).doesNotContain(SERIAL);
    }
    assertThat(run("JDK_JAVA_OPTIONS='\"@a b\"' balsa get")).doesNotContain(C1, SERIAL);
    assertThat(run("JAVA_OPTS=-Xint balsa get")).contains(SERIAL).doesNotContain(C1);
    assertThat(run("JAVA_OPTS=-Xshare:off balsa get")).doesNotContain(sharing);
    assertThat(run("JAVA_OPTS='-Dname=NewGC -Dall=*' balsa get"))
        .contains(SERIAL)
        .containsSequence("-Dname=NewGC", "-Dall=*", "-jar");
  }

  @Test
  void defaultsOfAnImageYieldOneByOne() {
    String image = "DEFAULT_JAVA_OPTS='-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError' ";

    assertThat(run(image + "JDK_JAVA_OPTIONS=-XX:MaxRAMPercentage=40 balsa get"))
        .contains("-XX:+ExitOnOutOfMemoryError")
        .doesNotContain("-XX:MaxRAMPercentage=60");
    assertThat(run(image + "JAVA_TOOL_OPTIONS=-XX:-ExitOnOutOfMemoryError balsa get"))
        .contains("-XX:MaxRAMPercentage=60")
        .doesNotContain("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void refusesAnArchiveThatOthersCanWrite() throws IOException {
    for (String mode : List.of("rw-rw-r--", "rw-r--rw-")) {
      Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString(mode));
      assertThat(run("balsa get")).doesNotContain(sharing);
    }
    assertThat(run("balsa server").get(0)).contains("only the owner of the jar or root may");

    Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rw-r--r--"));
    Files.createSymbolicLink(archive, Files.move(archive, directory.resolve("elsewhere")));
    assertThat(run("balsa get")).doesNotContain(sharing);
  }

  @Test
  void refusesAnArchiveOfAnotherUser() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "root, who may give files away");

    Files.setAttribute(archive, "unix:uid", 10001);
    assertThat(run("balsa get")).doesNotContain(sharing);
    Files.setAttribute(jar, "unix:uid", 10001);
    assertThat(run("balsa get")).contains(sharing);
  }

  @Test
  void refusesAnArchiveOfAnotherJavaOrPlace() throws IOException {
    release("25.0.1", "25.0.1+1");
    assertThat(run("balsa server").get(0)).contains("it does not fit this jar and this Java");

    release("25.0.1", System.getProperty("java.runtime.version"));
    Files.move(jar.getParent(), directory.resolve("moved"));
    assertThat(run("moved/balsa get")).noneMatch(word -> word.contains("balsa.jsa"));
  }

  @Test
  void refusesAnArchiveThatIsCutOffOrOfAnotherJar() throws IOException {
    FileTime built = Files.getLastModifiedTime(jar);
    for (long seconds : new long[] {-5, 5}) {
      Files.setLastModifiedTime(jar, FileTime.from(built.toInstant().plusSeconds(seconds)));
      assertThat(run("balsa get")).doesNotContain(sharing);
    }

    Files.setLastModifiedTime(jar, built);
    Files.write(archive, Arrays.copyOf(Files.readAllBytes(archive), 500));
    Files.setLastModifiedTime(archive, built);
    assertThat(run("balsa get")).doesNotContain(sharing);
  }
}
