package io.balsa.cluster.locks;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.cluster.TestCluster;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Change;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Event;
import io.balsa.jdk.Item;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the manual's feed processor in real processes, through a join, a kill, a freeze, a rolling
 * restart and a loss of the quorum.
 */
@Tag("slow")
class FeedProcessorTest {
  static final int PARTITIONS = 24;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private record Batch(Instance instance, int partition, long offset, long token) {}

  @RegisterExtension final Servers servers = new Servers();

  private final List<Instance> started = new ArrayList<>();
  private final List<Instance> working = new ArrayList<>();
  private final List<Item> checkpoints = new CopyOnWriteArrayList<>();
  private String[] urls;

  @Test
  void everyPartitionKeepsAdvancingAndNoCheckpointIsOverwritten() throws IOException {
    TestCluster cluster = servers.cluster(3);
    urls = cluster.endpoints().stream().map(port -> port.base().toString()).toArray(String[]::new);
    BalsaStore observer = BalsaStore.connect(new ClientSettings().endpoints(urls));
    servers.closeLater(observer).mirror("checkpoint/", this::noteCheckpoints);
    for (int i = 0; i < 3; i++) {
      start();
    }
    Map<Integer, Batch> three = awaitEvenShares("start");

    Instance fourth = start();
    Map<Integer, Batch> four = awaitEvenShares("join");
    assertThat(moved(three, four)).isEqualTo(share(four, fourth));

    Instance killed = working.remove(0);
    Signals.awaitExit(killed.process.destroyForcibly(), LIMIT);
    assertThat(moved(four, awaitEvenShares("kill"))).isEqualTo(share(four, killed));

    Instance frozen = working.remove(0);
    Signals.send(frozen.process, "STOP");
    awaitEvenShares("freeze");
    Signals.send(frozen.process, "CONT");
    working.add(frozen);
    awaitEvenShares("thaw");

    for (Instance old : List.copyOf(working)) {
      working.remove(old);
      Signals.send(old.process, "TERM");
      Signals.awaitExit(old.process, LIMIT);
      start();
      awaitEvenShares("restart");
    }

    List<ServerProcess> majority = cluster.followers();
    majority.forEach(ServerProcess::pause);
    until("all lose their shares", LIMIT, () -> working.stream().allMatch(Instance::hasWarned));
    majority.forEach(ServerProcess::resume);
    awaitEvenShares("return of the quorum");

    assertSound();
  }

  private void noteCheckpoints(Event event) {
    event.changes().stream().map(Change::item).forEach(checkpoints::add);
  }

  private void assertSound() {
    Map<String, Long> offsets = new HashMap<>();
    for (Item checkpoint : checkpoints) {
      long expected = offsets.merge(checkpoint.key(), 1L, Long::sum);
      assertThat(checkpoint.text()).as(checkpoint.key()).isEqualTo(Long.toString(expected));
    }
    assertThat(offsets).hasSize(PARTITIONS);
    Map<Long, Set<Instance>> owners =
        batches()
            .collect(
                Collectors.groupingBy(
                    Batch::token, Collectors.mapping(Batch::instance, Collectors.toSet())));
    assertThat(owners.values()).as("instances with one token").allMatch(each -> each.size() == 1);
    System.out.printf("%d checkpoints, %d batches%n", checkpoints.size(), batches().count());
  }

  private Stream<Batch> batches() {
    return started.stream().flatMap(Instance::batches);
  }

  /** Returns the newest batch of each partition's last owner. */
  private Map<Integer, Batch> newest() {
    return batches()
        .collect(
            Collectors.toMap(
                Batch::partition, batch -> batch, (a, b) -> b.token() >= a.token() ? b : a));
  }

  /** Waits until the working instances have equal shares, and every partition has advanced. */
  private Map<Integer, Batch> awaitEvenShares(String after) {
    long startNanos = System.nanoTime();
    Map<Integer, Batch> before = newest();
    until(
        "even shares after the " + after,
        LIMIT,
        () -> {
          Map<Integer, Batch> now = newest();
          return working.stream()
                  .allMatch(each -> share(now, each).size() == PARTITIONS / working.size())
              && before.values().stream()
                  .allMatch(old -> now.get(old.partition()).offset() > old.offset() + 1);
        });
    System.out.printf("%s: %d ms%n", after, (System.nanoTime() - startNanos) / 1_000_000);
    return newest();
  }

  private static List<Integer> share(Map<Integer, Batch> newest, Instance instance) {
    return newest.values().stream()
        .filter(batch -> batch.instance().equals(instance))
        .map(Batch::partition)
        .sorted()
        .toList();
  }

  private static List<Integer> moved(Map<Integer, Batch> before, Map<Integer, Batch> after) {
    return IntStream.range(0, PARTITIONS)
        .filter(partition -> before.get(partition).token() != after.get(partition).token())
        .boxed()
        .toList();
  }

  private Instance start() throws IOException {
    Path log = servers.directory().resolve("feed-" + started.size() + ".log");
    Stream<String> command =
        Stream.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dlog4j2.configurationFile=log4j2-stderr.xml",
            FeedInstance.class.getName());
    Process process =
        Subprocess.java(Stream.concat(command, Stream.of(urls)).toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    servers.closeLater(() -> Signals.awaitExit(process.destroyForcibly(), LIMIT));
    Instance instance = new Instance(process, log);
    started.add(instance);
    working.add(instance);
    return instance;
  }

  private record Instance(Process process, Path log) {
    Stream<Batch> batches() {
      return lines()
          .filter(line -> line.startsWith("batch "))
          .map(line -> line.split(" "))
          .map(
              words ->
                  new Batch(
                      this,
                      Integer.parseInt(words[1]),
                      Long.parseLong(words[2]),
                      Long.parseLong(words[3])));
    }

    /** Whether the instance has lost its presence, which is not logged with a partition. */
    boolean hasWarned() {
      return lines().anyMatch(line -> line.contains("backoff partitions=feed reason="));
    }

    private Stream<String> lines() {
      try {
        String text = Files.readString(log);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
