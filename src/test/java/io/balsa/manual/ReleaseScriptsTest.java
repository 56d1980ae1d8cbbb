package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code .ci/part} and {@code .ci/release} in a Git repository whose suites are small scripts.
 */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts need the Bash of Linux")
class ReleaseScriptsTest {
  private static final String SUITES =
      """
      suite left: mostly waits
        part     first
        needs    wine
        cores    1

      suite alone: states no cores
        part     first

      suite right: mostly waits
        part     first
        tests    T
        cores    1

      suite other: belongs to another part
        part     second
        needs    nginx
      """;

  /**
   * Logs the suite with its seed, and reports one test. A script work/SUITE can set the test's
   * outcome and class, and the exit code.
   */
  private static final String RUN =
      """
      [ "$1" != --build ] || exit 0
      echo "$1 ${@: -1}" >> work/started
      class=T
      [ ! -f "work/$1" ] || . "work/$1"
      reports=${2#*=}
      mkdir -p "$reports"
      echo "<s><testcase classname='a.$class' name='t(int)[1]'>$outcome</testcase></s>" > "$reports/TEST-a.$class.xml"
      exit $code
      """;

  private static final String FAIL = "outcome='<failure message=\"planted\"/>'";
  private static final String SKIP = "outcome='<skipped message=\"no wine\"/>'";

  @TempDir private Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    Subprocess.assumeInstalled("python3", "git");
    Files.createDirectories(checkout.resolve(".ci"));
    for (String script : List.of(".ci/part", ".ci/release", ".ci/records.py")) {
      Files.copy(Path.of(script), checkout.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    script(".ci/install", "mkdir -p work; echo \"$@\" > work/installed");
    script("src/test/run", RUN);
    write("src/test/suites", SUITES);
    write("src/test/excused", "left T#t: no wine\n  The reason.\n");
    write(".gitignore", "work/\ntarget/\n__pycache__/\n");
    write("pom.xml", "<netty.version>4.2.1</netty.version>\n");
    run("git", "init").ok();
    nameCandidate();
  }

  @Test
  void aPartInstallsWhatItsSuitesNeedAndRecordsEachPass() throws IOException {
    String commit = commit();

    part("1", "first").ok();

    assertThat(read("work/installed")).contains("etcd", "wine").doesNotContain("nginx");
    assertThat(passed())
        .containsExactly(
            "alone " + commit + " 0", "left " + commit + " 0", "right " + commit + " 0");
  }

  @Test
  void aFailedInstallationRunsNoSuite() throws IOException {
    script(".ci/install", "exit 1");
    commit();

    assertThat(part("1", "first").exitCode()).isEqualTo(1);
    assertThat(checkout.resolve("work/started")).doesNotExist();
  }

  @Test
  void aFailedSuiteKeepsItsLineAndItsSeedUntilItPasses() throws IOException {
    String first = commit();
    part("1", "first", "second").ok();
    String second = commit();
    write("work/left", FAIL);

    Output failed = part("2", "--all", "first");

    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.out()).containsPattern("left +FAILED .*\n +failed 1: T#t: planted");
    assertThat(passed()).contains("left " + first + " 0", "right " + second + " 0");
    assertRefused("left .* it failed on " + second + " with the seed 2");

    commit();
    run("git", "clean", "-fdx").ok(); // As in a new clone.
    part("3", "first").ok();

    assertThat(read("work/started")).isEqualTo("left -Dseed=2\n");
    release().ok();
  }

  @Test
  void anInterruptedPartResumesWithTheSuitesThatHadNotPassed() throws IOException {
    write("work/alone", "kill -TERM $PPID; exec tail -f /dev/null");

    assertThat(part("1", "first").exitCode()).isEqualTo(143);

    Files.delete(checkout.resolve("work/alone"));
    Files.delete(checkout.resolve("work/started"));
    part("2", "first").ok();

    assertThat(read("work/started")).isEqualTo("alone -Dseed=2\n");
  }

  @Test
  void aNamedSuiteRunsAlthoughItHasPassed() throws IOException {
    part("1", "second").ok();
    part("2", "second").ok();
    part("3", "other").ok();

    assertThat(read("work/started")).isEqualTo("other -Dseed=1\nother -Dseed=3\n");
  }

  @Test
  void aSkipIsAFailureUnlessItsSuiteAndMessageAreExcused() throws IOException {
    String commit = commit();
    write("work/left", SKIP + "; " + passInAnotherClass());
    write("work/right", SKIP + "; " + passInAnotherClass());

    assertThat(part("1", "left", "right").out())
        .containsPattern("right +FAILED .*\n.*skipped, and not in src/test/excused: T#t: no wine");
    assertThat(passed()).containsExactly("left " + commit + " 1");

    write("work/left", SKIP.replace("wine", "root") + "; " + passInAnotherClass());

    assertThat(part("1", "left").exitCode()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "code=1", // A fork crashed after some tests had passed.
        "class=Unlisted",
        "mkdir -p ${2#*=}; echo '<s/>' > ${2#*=}/TEST-a.Aborted.xml",
        "echo edited >> pom.xml"
      })
  void anIncompleteRunWritesNoLine(String trouble) throws IOException {
    write("work/right", trouble);

    assertThat(part("1", "right").exitCode()).isEqualTo(1);
    assertThat(checkout.resolve("src/test/passed")).doesNotExist();
  }

  @Test
  void uncommittedChangesAreRefused() throws IOException {
    write("src/test/NewTest.java", "");

    Output refused = part("1", "first");

    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.out()).contains("src/test/NewTest.java is not committed");
  }

  @Test
  void suitesRunAtTheSameTimeOnlyIfTheirCoresFit() throws IOException {
    // Opening a pipe waits for the other end.
    write("work/left", "timeout 60 sh -c 'echo hello > work/pipe' || code=1");
    write("work/right", "timeout 60 cat work/pipe || code=1");
    write(
        "work/alone", "grep -q ^left src/test/passed && grep -q ^right src/test/passed || code=1");
    run("mkfifo", "work/pipe").ok();

    part("1", "first").ok();
  }

  @Test
  void theReleaseNeedsALineForEachSuite() {
    part("1", "first").ok();

    assertRefused("other .* no line in src/test/passed\n1 of 4 suites must run: .ci/part second");

    part("1", "second").ok();

    release().ok();
  }

  @Test
  void theReleaseNeedsTheCommitOfEachLine() throws IOException {
    String commit = commit();
    part("1", "first", "second").ok();
    write("src/test/passed", read("src/test/passed").replace(commit, "0badc0de"));

    assertRefused("left .* that commit is not in this branch");
  }

  @ParameterizedTest
  @ValueSource(strings = {"src/main/java/A.java", "src/main/sh/balsa", "deploy/balsa.service"})
  void theReleaseListsTheCommitsOfTheProductSinceEachPass(String file) throws IOException {
    String first = commit();
    part("1", "first", "second").ok();
    write(file, "fixed\n".repeat(5_000));

    assertRefused(file + " is not committed");

    String fix = commit();
    write("docs/manual.md", "words\n");
    write("src/test/ATest.java", "test\n");
    commit();
    part("1", "left").ok();

    assertThat(release().ok())
        .containsOnlyOnce("the product's commits")
        .contains("the pass on " + first + " of alone right other:\n  " + fix + " change\nall 4");
  }

  @Test
  void aNewCandidateVoidsEarlierPasses() throws IOException {
    part("1", "first", "second").ok();
    commit();
    nameCandidate();

    assertRefused("left .* it passed before the candidate");

    Files.delete(checkout.resolve("work/started"));
    part("2", "second").ok();

    assertThat(read("work/started")).isEqualTo("other -Dseed=2\n");
    assertRefused("3 of 4 suites must run: .ci/part first\n");
  }

  @Test
  void aNewLibraryNeedsANewCandidate() throws IOException {
    write("pom.xml", "<netty.version>4.2.2</netty.version>\n");
    commit();

    assertThat(part("1", "first", "second").ok()).contains("will not count for a release");
    assertRefused("a version in pom.xml has changed since the candidate");
  }

  @ParameterizedTest
  @CsvSource({
    "# A comment., there is no release candidate",
    "0badc0de, the candidate 0badc0de is not in this branch",
    "HEAD, expected the hash of one commit"
  })
  void theReleaseNeedsACandidate(String text, String refusal) throws IOException {
    part("1", "first", "second").ok();
    write("src/test/candidate", text + "\n");

    assertRefused(refusal);
  }

  private void nameCandidate() throws IOException {
    write("src/test/candidate", "# A comment.\n" + commit() + "\n");
    commit();
  }

  private static String passInAnotherClass() {
    return "mkdir -p ${2#*=};"
        + " echo '<s><testcase classname=\"U\" name=\"u\"/></s>' > ${2#*=}/TEST-U.xml";
  }

  private void assertRefused(String pattern) {
    Output output = release();
    assertThat(output.out()).containsPattern(pattern);
    assertThat(output.exitCode()).isEqualTo(1);
  }

  /** Returns the lines of the passed suites, without their minutes. */
  private List<String> passed() throws IOException {
    return read("src/test/passed")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.replaceAll(" +", " ").replaceFirst(" \\d+\\.\\d ", " "))
        .toList();
  }

  private Output part(String seed, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("python3", ".ci/part");
    builder.command().addAll(List.of(arguments));
    builder.environment().put("BALSA_SEED", seed);
    return run(builder);
  }

  private Output release() {
    return run("python3", ".ci/release");
  }

  private String commit() {
    run("git", "add", "--all").ok();
    run("git", "commit", "--allow-empty", "--message=change").ok();
    return run("git", "rev-parse", "--short=8", "HEAD").ok().strip();
  }

  private Output run(String... command) {
    return run(new ProcessBuilder(command));
  }

  private Output run(ProcessBuilder builder) {
    // Git must find neither the user's settings nor, inside a hook, the real repository.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    for (String role : List.of("AUTHOR", "COMMITTER")) {
      builder.environment().put("GIT_" + role + "_NAME", "test");
      builder.environment().put("GIT_" + role + "_EMAIL", "test@example.com");
    }
    return Subprocess.run(builder.directory(checkout.toFile()).redirectErrorStream(true));
  }

  private void script(String path, String commands) throws IOException {
    write(path, "#!/usr/bin/env bash\n" + commands + "\n");
    assertThat(checkout.resolve(path).toFile().setExecutable(true)).isTrue();
  }

  private String read(String path) throws IOException {
    return Files.readString(checkout.resolve(path));
  }

  private void write(String path, String text) throws IOException {
    Path file = checkout.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
