package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Seed;
import io.balsa.kit.Subprocess;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a member whose application fills the heap. It runs {@link GreedyApplication}, which checks
 * its own calls and locks, and then reads that application's data.
 */
@Tag("slow")
class FullHeapTest {
  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> noCallHangsNoHoldOutlivesItsTtlAndNoWriteIsLost() {
    Random random = Seed.random(FullHeapTest.class);
    return IntStream.range(0, Integer.getInteger("heap.runs", 8))
        .mapToObj(
            run -> {
              String collector = run % 2 == 0 ? "G1" : "Serial";
              boolean isManaged = run % 4 >= 2;
              int millis = random.nextInt(1_000);
              return DynamicTest.dynamicTest(
                  collector + (isManaged ? ", managed" : ", manual") + ", after " + millis + " ms",
                  () -> run(directory.resolve("run" + run), collector, isManaged, millis));
            });
  }

  private static void run(Path data, String collector, boolean isManaged, int millis) {
    String peerUrl = Ports.freeUrl();
    Output output =
        Subprocess.run(
            Subprocess.java(
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+Use" + collector + "GC",
                GreedyApplication.class.getName(),
                data.toString(),
                peerUrl,
                Boolean.toString(isManaged),
                Integer.toString(millis)));

    assertThat(output.exitCode()).as("%s", output).isZero();
    String[] report =
        output
            .out()
            .lines()
            .filter(line -> line.startsWith("report "))
            .findAny()
            .orElseThrow()
            .split(" ", 4);
    System.out.println(collector + (isManaged ? " managed: " : " manual: ") + report[3]);
    try (BalsaMember member =
        BalsaMember.start(GreedyApplication.settings(data, peerUrl, isManaged))) {
      for (int writer = 0; writer < 2; writer++) {
        assertThat(Long.parseLong(member.get("writer" + writer).orElseThrow().text()))
            .isGreaterThanOrEqualTo(Long.parseLong(report[1 + writer]));
      }
    }
  }
}
