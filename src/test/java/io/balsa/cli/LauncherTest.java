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
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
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
      case "$*" in *' -version') echo >> trials; exec '%s/bin/java' "$@" ;; esac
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
  private String ofMembers;

  @BeforeEach
  void install() throws IOException {
    Path home = Files.createDirectory(directory.toRealPath().resolve("my * balsa"));
    Files.copy(Path.of("src/main/sh/balsa"), home.resolve("balsa"));
    jar = Files.write(home.resolve("balsa.jar"), new byte[10]);
    archive = cache(AotCache.COMMANDS);
    sharing = "-XX:AOTCache=" + archive;
    ofMembers = "-XX:AOTCache=" + cache(AotCache.MEMBERS);

    Path java = Files.createDirectories(directory.resolve("my java/bin")).resolve("java");
    Files.writeString(java, JAVA.formatted(System.getProperty("java.home")));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    release("25.0.1", System.getProperty("java.runtime.version"));

    Path bin = Files.createDirectory(directory.resolve("bin"));
    Files.createSymbolicLink(directory.resolve("current"), home);
    Files.createSymbolicLink(bin.resolve("balsa"), Path.of("../current/balsa"));
    Files.createSymbolicLink(bin.resolve("java"), java);
  }

  private Path cache(AotCache kind) throws IOException {
    Path file = Files.write(kind.beside(jar), new byte[1_000]);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
    AotCache.stamp(file, jar);
    return file;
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
            "JDK_JAVA_OPTIONS='-Da=b \"-XX:+UseZGC\"'",
            "JAVA_TOOL_OPTIONS=-XX:+UseZGC",
            "_JAVA_OPTIONS=-XX:+UseZGC",
            "JDK_JAVA_OPTIONS=@arguments")) {
      assertThat(run(way + " balsa get")).as(way).contains(C1).doesNotContain(SERIAL);
    }
    assertThat(run(SMALL.replace("'-", "'@flags -") + "balsa dev"))
        .contains(C1)
        .doesNotContain(PAUSES);
    assertThat(run("JDK_JAVA_OPTIONS='\"@a b\"' balsa get")).doesNotContain(C1, SERIAL);
    assertThat(run("JDK_JAVA_OPTIONS=-Xint balsa get")).contains(SERIAL).doesNotContain(C1);
    assertThat(run("JAVA_OPTS=-Xshare:off balsa server")).doesNotContain(sharing);
    assertThat(run("JAVA_OPTS='-Dname=NewGC -Dall=*' balsa get"))
        .contains(SERIAL)
        .containsSequence("-Dname=NewGC", "-Dall=*", "-jar");
  }

  @Test
  void aShortCommandKeepsOnlyTheHeapsLimitsAndTheProperties() {
    List<String> kept = List.of("-Xmx1g", "-XX:MaxHeapSize=1g", "-XX:MaxRAMPercentage=9", "-Da=b");
    List<String> serversOwn =
        List.of(
            "-agentlib:jdwp=transport=dt_socket",
            "-Dcom.sun.management.jmxremote",
            "-Xlog:gc:file=gc.log",
            "-Xms1g",
            "-XX:+AlwaysPreTouch",
            "-XX:+UseG1GC");
    String options =
        "JAVA_OPTS='%s %s' ".formatted(String.join(" ", serversOwn), String.join(" ", kept));

    for (String command : List.of("get", "lock", "doctor", "snapshot", "--help")) {
      assertThat(run(options + "balsa " + command))
          .containsSequence(kept)
          .doesNotContainAnyElementsOf(serversOwn);
    }
    assertThat(run(options + "balsa get")).contains(SERIAL);
    for (String command : List.of("server", "dev", "bench", "import", "compare", "recover")) {
      assertThat(run(options + "balsa " + command)).containsSequence(serversOwn).containsAll(kept);
    }
  }

  /** Runs the real Java, with a jar that has no main class. */
  private Output realJava(String variables) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    Files.deleteIfExists(archive);
    String home = "export JAVA_HOME='" + System.getProperty("java.home") + "'; ";
    return shell(home + variables + " balsa get 2> errors");
  }

  @Test
  void aShortCommandGetsTheSameOfAFileButNotOnItsCommandLine() throws IOException {
    Files.writeString(
        directory.resolve("options"),
        """
        -Xmx64m -javaagent:missing.jar -Dtest.password=secret\r
        # It's off: -Dtest.comment=1
        "-Dtest.a=b  #c" '-Xlog:gc -Dtest.inside=1' -Dtest.d='$e "f"' # -Dtest.comment=2
        -Dtest.long="one \\
            two\\"" -Dcom.sun.management.jmxremote.test=1
        -Dtest.order=file\
        """);
    Files.writeString(directory.resolve("second"), "-Dtest.second=2");
    String options =
        "JAVA_OPTS='-Dtest.order=first @options -XX:VMOptionsFile=second -Dtest.second=3' ";

    realJava("exec 3< second; JDK_JAVA_OPTIONS=-XshowSettings:all " + options);

    assertThat(Files.readAllLines(directory.resolve("errors")))
        .map(String::strip)
        .contains("Max. Heap Size: 64.00M")
        .filteredOn(line -> line.matches("[\\w.]*test[\\w.]* = .*"))
        .containsExactly(
            "test.a = b  #c",
            "test.d = $e \"f\"",
            "test.long = one two\"",
            "test.order = file",
            "test.password = secret",
            "test.second = 3");
    assertThat(run(options + "balsa get")).noneMatch(word -> word.contains("secret"));
    assertThat(shell("JAVA_OPTS=@none balsa get"))
        .isEqualTo(new Output(1, "balsa: cannot read the file none of JAVA_OPTS\n", ""));
  }

  @Test
  void javaWarnsOnStandardErrorUnlessItsOwnVariablesHaveALog() throws IOException {
    String warns = "-XX:+UseStringDeduplication -XX:+UnlockExperimentalVMOptions -XX:+UseEpsilonGC";

    assertThat(realJava("JDK_JAVA_OPTIONS='" + warns + "'").out()).isEmpty();
    assertThat(directory.resolve("errors")).content().contains("[warning]");
    assertThat(realJava("JDK_JAVA_OPTIONS=-Xlog:gc").out()).contains("Using Serial");
    assertThat(realJava("JAVA_TOOL_OPTIONS=-verbose:gc").out()).contains("Using Serial");
    assertThat(run("JAVA_OPTS=-Xlog:gc balsa server"))
        .containsSubsequence("-Xlog:disable", "-Xlog:all=warning:stderr", "-Xlog:gc");
  }

  @Test
  void passesAnArchiveOnlyIfJavaCanMapIt() throws IOException {
    Path ofJdk = Path.of(System.getProperty("java.home"), "lib/server/classes.jsa");
    assumeTrue(Files.exists(ofJdk), "the JDK's own archive");
    for (AotCache kind : AotCache.values()) {
      AotCache.stamp(Files.write(kind.beside(jar), Files.readAllBytes(ofJdk)), jar);
    }

    String image = "DEFAULT_JAVA_OPTS='-XX:MaxRAM=64g -XX:MaxRAMPercentage=60' ";
    assertThat(run(image + "balsa get")).contains(sharing, "-XX:+UseCompressedOops");
    assertThat(run("JAVA_OPTS=-Xmx2g balsa get")).contains(sharing);
    assertThat(directory.resolve("trials")).as("a further start of Java").doesNotExist();
    assertThat(run("JAVA_OPTS='-Xmx16g -XX:+UseG1GC' balsa server")).contains(ofMembers);
    assertThat(run("JAVA_OPTS=-XX:+UseZGC balsa get")).contains(sharing);
    for (String way :
        List.of(
            "JDK_JAVA_OPTIONS=-XX:+UseCompactObjectHeaders",
            "JAVA_TOOL_OPTIONS=-XX:+UseZGC",
            "JAVA_OPTS=-Xmx32g")) {
      assertThat(run(way + " balsa get")).as(way).doesNotContain(sharing);
    }
    assertThat(run("JAVA_OPTS=-XX:+UseZGC balsa server").getFirst()).contains("cannot map it");
    assertThat(run(image + "balsa server").getFirst()).contains("cannot map it");
  }

  @Test
  void membersAndCommandsGetTheirOwnCaches() {
    String sooner = "-XX:Tier3InvocationThreshold=64";

    assertThat(run("balsa server")).contains(ofMembers, sooner).doesNotContain(sharing);
    assertThat(run("balsa dev")).contains(ofMembers);
    assertThat(run("balsa doctor")).contains(sharing).doesNotContain(ofMembers, sooner);
    assertThat(run("JAVA_OPTS=-XX:-TieredCompilation balsa server")).doesNotContain(sooner);
    assertThat(run("JAVA_OPTS=-XX:AOTCache=own balsa server")).doesNotContain(ofMembers, sooner);
  }

  @Test
  void aServerSaysThatItsOptionsRuleOutTheCache() {
    for (String option :
        List.of(
            "-javaagent:agent.jar",
            "-agentlib:jdwp=server=y",
            "-Dcom.sun.management.jmxremote",
            "-XX:StartFlightRecording",
            "--add-opens=java.base/java.lang=ALL-UNNAMED")) {
      List<String> lines = run("JAVA_OPTS=" + option + " balsa server");

      assertThat(lines).as(option).doesNotContain(ofMembers);
      assertThat(lines.getFirst()).as(option).contains("starting without", "Java cannot use it");
    }
    assertThat(run("JAVA_OPTS=-Dhttp.agent=app:1 balsa server")).contains(ofMembers);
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
    Files.setPosixFilePermissions(
        AotCache.MEMBERS.beside(jar), PosixFilePermissions.fromString("rw-rw-r--"));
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
    assertThat(run("moved/balsa get")).noneMatch(word -> word.contains("AOTCache"));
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
