package io.balsa.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.Servers;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.MemoryBucket;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures the shutdown backup of a server with a small heap, to a bucket that responds to each
 * request after 100 ms. {@code src/test/run ShutdownBackupCost} runs it.
 */
@Tag("packaged")
class ShutdownBackupCost {
  private static final long BYTES = Long.getLong("megabytes", 200) * 1_000_000;
  private static final Pattern COMPLETE =
      Pattern.compile("shutdown backup is complete .* millis=(\\d+)");

  @TempVertx private static Vertx vertx;
  @RegisterExtension final Servers servers = new Servers();

  @ParameterizedTest
  @ValueSource(ints = {10_000, 100_000, 1_000_000})
  void aDistantBucket(int valueBytes) throws IOException {
    MemoryBucket bucket = servers.closeLater(new MemoryBucket(vertx));
    bucket.delayResponses(100);
    List<String> jvm = new ArrayList<>(List.of("-Xmx256m", "-XX:TieredStopAtLevel=4"));
    bucket.properties().forEach((name, value) -> jvm.add("-D" + name + "=" + value));
    List<String> command = BalsaJar.command(servers.directory(), jvm, List.of("server"));
    ManagedProcesses member =
        servers.closeLater(new ManagedProcesses(servers.directory(), command, "--"));
    member.start(1, "backup-dir=s3://bucket/orders");
    member.leader().program().awaitOutput(log -> log.contains("backup written"));
    fill(member, valueBytes);
    bucket.requests().clear();

    String log = member.stopAll();

    IntSummaryStatistics roundTrips =
        bucket.requests().stream().mapToInt(MemoryBucket.Request::roundTrips).summaryStatistics();
    System.out.printf(
        "values of %d bytes: %s; %d sequential round trips; requests %s%n",
        valueBytes,
        COMPLETE.matcher(log).results().map(it -> it.group(1) + " ms").findFirst().orElse("failed"),
        roundTrips.getMax() - roundTrips.getMin() + 1,
        bucket.requests().stream()
            .collect(
                Collectors.groupingBy(
                    MemoryBucket.Request::operation, TreeMap::new, Collectors.counting())));
    assertThat(log).containsPattern(COMPLETE);
  }

  private static void fill(ManagedProcesses member, int valueBytes) {
    Random random = Seed.random(ShutdownBackupCost.class);
    try (BalsaStore store = member.connect()) {
      for (int i = 0; i < BYTES / valueBytes; i++) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        store.put("k/" + i, value);
      }
    }
  }
}
