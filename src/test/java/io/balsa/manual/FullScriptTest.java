package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/full} in a checkout in which Maven, Git and the suites are small scripts. */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts need the Bash of Linux")
class FullScriptTest {
  private static final String SUITES =
      """
      suite left: mostly waits
        cores    1

      suite alone: states no cores

      suite right: mostly waits
        tests    RightTest
        cores    1
      """;

  /** Logs the suite with its seed, runs the script SUITE.sh if there is one, and reports a test. */
  private static final String RUN =
      """
      [ "$1" != --build ] || exit 0
      echo "$1 ${@: -1}" >> started
      [ ! -f "$1.sh" ] || timeout 60 bash "$1.sh" || failure='<failure message="planted"/>'
      reports=${2#*=}
      mkdir -p "$reports"
      echo "<s><testcase classname='T' name='t'>$failure</testcase></s>" > "$reports/TEST-T.xml"
      """;

  @TempDir private Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    Subprocess.assumeInstalled("python3");
    write(".ci/full", Files.readString(Path.of(".ci/full")));
    write("src/test/suites", SUITES);
    script("src/test/run", RUN);
    script("bin/mvn", "src/test/run verify target/surefire-reports \"$@\"");
    checkOut("aaaa");
  }

  @Test
  void resumeRunsTheFailedSuitesWithTheirSeedsAndTheNamedOnes() throws IOException {
    full("1").ok();
    checkOut("bbbb");
    script("left.sh", "exit 1");

    Output failed = full("2");

    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.out()).containsPattern("left +FAILED .* aaaa\n +failed: T#t: planted");

    checkOut("cccc");
    Files.delete(checkout.resolve("left.sh"));
    Files.delete(checkout.resolve("started"));

    String table = full("", "--resume", "alone").ok();

    assertThat(checkout.resolve("started")).content().matches("left -Dseed=2\nalone \\S+\n");
    assertThat(table)
        .containsPattern("verify +passed .* bbbb\nleft +passed .* cccc\n")
        .containsPattern("alone +passed .* cccc\nright +passed .* bbbb\n");
  }

  @Test
  void suitesRunAtTheSameTimeOnlyIfTheirCoresFit() throws IOException {
    // Opening a pipe waits for the other end.
    Subprocess.run("mkfifo", checkout.resolve("pipe").toString()).ok();
    script("left.sh", "echo hello > pipe");
    script("right.sh", "cat pipe");
    script("alone.sh", "ls target/full/left/result.json target/full/right/result.json");

    assertThat(full("1").ok()).containsPattern("all +passed +4 +0");
  }

  @Test
  void aCompleteRunFailsIfATestClassHasNoResult() throws IOException {
    write("src/test/java/ForgottenTest.java", "class ForgottenTest {}");

    Output output = full("1");

    assertThat(output.exitCode()).isEqualTo(1);
    assertThat(output.out()).contains("no suite has a result for ForgottenTest");
  }

  private Output full(String seed, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("python3", checkout.resolve(".ci/full").toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("BALSA_SEED", seed);
    builder.environment().put("PATH", checkout.resolve("bin") + ":" + System.getenv("PATH"));
    return Subprocess.run(builder.redirectErrorStream(true));
  }

  private void checkOut(String commit) throws IOException {
    script("bin/git", "[ $1 = status ] || echo " + commit);
  }

  private void script(String path, String commands) throws IOException {
    Path file = write(path, "#!/usr/bin/env bash\n" + commands + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private Path write(String path, String text) throws IOException {
    Path file = checkout.resolve(path);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }
}
