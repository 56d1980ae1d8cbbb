package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What the state of a store costs each of three members while clients overwrite it: bytes written
 * to the disk, pauses of the collector, memory. It prints a table and judges no figure.
 *
 * <p>Pauses go by the clock: on a busy machine they include waits for a processor, and may exceed
 * the CPU time of the member. The live heap is that of the whole member, divided by the keys.
 *
 * <p>{@code src/test/run state-cost} runs it; {@code -Dstate.seconds=N} sets how long the keys are
 * overwritten.
 */
class StateCost {
  private static final int KEYS = 100_000;
  private static final int VALUE_BYTES = 256;
  private static final int IN_FLIGHT = 1_000;

  /** Beside the heap: the JVM's own collector, compiler and processors, which tests restrict. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m", "-XX:-UseSerialGC", "-XX:TieredStopAtLevel=4", "-XX:ActiveProcessorCount=-1");

  private static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/io"));
  private static final Pattern PAUSE = Pattern.compile("(?m) GC\\(\\d+\\) Pause .* ([\\d.]+)ms$");

  @RegisterExtension final Servers servers = new Servers();

  /** What a member has used since it started. */
  private record Usage(long writtenBytes, Duration cpu, List<Double> pausesMillis) {
    static Usage of(ServerProcess member) {
      return new Usage(
          HAS_PROC ? member.writtenBytes() : 0,
          ProcessHandle.of(member.pid()).orElseThrow().info().totalCpuDuration().orElseThrow(),
          PAUSE
              .matcher(member.logText())
              .results()
              .map(pause -> Double.valueOf(pause.group(1)))
              .toList());
    }

    Usage since(Usage before) {
      return new Usage(
          writtenBytes - before.writtenBytes,
          cpu.minus(before.cpu),
          pausesMillis.subList(before.pausesMillis.size(), pausesMillis.size()));
    }
  }

  @Test
  void overwritesKeys() throws IOException, InterruptedException {
    TestCluster cluster = servers.cluster(3, JVM_OPTIONS);
    List<ServerProcess> members = cluster.members();
    Duration duration = Duration.ofSeconds(Integer.getInteger("state.seconds", 30));
    PutLoad load =
        new PutLoad(
            members.stream().map(member -> member.endpoint().base()).toList(),
            IN_FLIGHT,
            VALUE_BYTES,
            KEYS,
            Duration.ZERO,
            duration);
    load.fill();

    List<Usage> before = members.stream().map(Usage::of).toList();
    PutLoad.Result result = load.run();
    List<Usage> after = members.stream().map(Usage::of).toList();

    List<String> rows = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      rows.add(row(members.get(i), after.get(i).since(before.get(i)), result.puts()));
    }
    System.out.printf(
        Locale.ROOT,
        "%,d keys with values of %d bytes, overwritten for %d s, %,d puts in flight: %,.0f puts/s%n",
        KEYS,
        VALUE_BYTES,
        duration.toSeconds(),
        IN_FLIGHT,
        result.putsPerSecond());
    System.out.println(
        "member  written/put byte  longest pause  all pauses  pauses/CPU  live heap/key  resident");
    rows.forEach(System.out::println);
    if (!HAS_PROC) {
      System.out.println("no /proc here: bytes written and resident memory are unknown");
    }
    assertThat(result.failures()).isZero();
  }

  private static String row(ServerProcess member, Usage usage, long puts) throws IOException {
    // Before the heap is collected, which may give memory back.
    String resident = HAS_PROC ? member.residentMib("VmRSS") + " MiB" : "-";
    double putBytes = (double) puts * (PutLoad.KEY_BYTES + VALUE_BYTES);
    double pausedMillis = usage.pausesMillis().stream().mapToDouble(pause -> pause).sum();
    return String.format(
        Locale.ROOT,
        "%-6s  %16s  %10.1f ms  %7.0f ms  %8.2f %%  %11d B  %8s",
        member,
        HAS_PROC ? String.format(Locale.ROOT, "%.2f", usage.writtenBytes() / putBytes) : "-",
        usage.pausesMillis().stream().mapToDouble(pause -> pause).max().orElse(0),
        pausedMillis,
        100 * pausedMillis / usage.cpu().toMillis(),
        member.liveBytes() / KEYS,
        resident);
  }
}
