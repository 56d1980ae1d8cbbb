package io.balsa.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link StressRun} for {@code -Dstress.seconds}, 20 by default. */
@Tag("extended")
class ThreadStressTest {
  /** The run reports its own hangs well within this time after its planned end. */
  private static final Duration GRACE = Duration.ofMinutes(12);

  @TempDir Path directory;

  @Test
  void holdersNeverOverlapAndNothingHangsOrLeaks() throws IOException, InterruptedException {
    long seed = Seed.of(ThreadStressTest.class);
    int seconds = Integer.getInteger("stress.seconds", 20);
    Path output = directory.resolve("output.txt");
    ProcessBuilder java =
        Subprocess.java(
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + directory,
            "-Dtest.fork=stress-" + seed, // The log is target/test-stress-SEED.log.
            StressRun.class.getName(),
            Long.toString(seed),
            Integer.toString(seconds));

    // A Subprocess would be killed before a long run has ended.
    Process process = java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    boolean hasEnded;
    try {
      hasEnded = process.waitFor(seconds + GRACE.toSeconds(), TimeUnit.SECONDS);
    } finally {
      process.destroyForcibly().onExit().join();
    }

    String printed = Files.readString(output);
    assertThat(hasEnded).as("the run has ended; it printed:%n%s", printed).isTrue();
    assertThat(process.exitValue()).as("seed %d printed:%n%s", seed, printed).isZero();
    printed.lines().filter(line -> line.startsWith("stress: ")).forEach(System.out::println);
  }
}
