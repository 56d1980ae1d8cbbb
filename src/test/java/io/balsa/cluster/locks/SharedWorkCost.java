package io.balsa.cluster.locks;

import static io.balsa.kit.Await.until;

import io.balsa.cluster.Servers;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.PartitionScope;
import io.balsa.jdk.Routine;
import io.balsa.jdk.SharedValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Times partitions and typed values with 32 remote clients of the JDK API and three servers. It is
 * the benchmark {@code shared-work-cost}.
 */
class SharedWorkCost {
  private static final int PARTITIONS = 1_024;
  private static final int INSTANCES = 32;
  private static final int ROUNDS = 3;
  private static final int UPDATES = 50;

  @RegisterExtension final Servers servers = new Servers();

  private final AtomicLongArray endedNanos = new AtomicLongArray(PARTITIONS);
  private final AtomicLong longestIdleNanos = new AtomicLong();

  private final class Instance {
    private final AtomicInteger worked = new AtomicInteger();
    private final Routine routine;

    Instance(BalsaStore store) {
      routine = store.partitions("feed", PARTITIONS).whileOwning(this::work);
    }

    private void work(PartitionScope scope) throws InterruptedException {
      long idleNanos = System.nanoTime() - endedNanos.get(scope.partition());
      longestIdleNanos.accumulateAndGet(idleNanos, Math::max);
      worked.incrementAndGet();
      scope.awaitCancellation();
      worked.decrementAndGet();
      endedNanos.set(scope.partition(), System.nanoTime());
    }
  }

  @Test
  void measure() {
    String[] urls =
        servers.cluster(3).endpoints().stream()
            .map(port -> port.base().toString())
            .toArray(String[]::new);
    List<BalsaStore> stores =
        Stream.generate(() -> BalsaStore.connect(new ClientSettings().endpoints(urls)))
            .limit(INSTANCES)
            .map(servers::closeLater)
            .toList();
    for (int round = 1; round <= ROUNDS; round++) {
      timePartitions(round, stores);
      timeUpdates(round, stores);
    }
  }

  private void timePartitions(int round, List<BalsaStore> stores) {
    long startNanos = System.nanoTime();
    List<Instance> all = stores.stream().map(Instance::new).toList();
    awaitEvenShares(all);
    long settleMillis = (System.nanoTime() - startNanos) / 1_000_000;

    longestIdleNanos.set(0);
    all.get(0).routine.close();
    awaitEvenShares(all.subList(1, INSTANCES));
    System.out.printf(
        "round %d: partitions settle in %d ms; a leave idles one for at most %d ms%n",
        round, settleMillis, longestIdleNanos.get() / 1_000_000);
    all.stream()
        .map(each -> each.routine.closeAsync().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void awaitEvenShares(List<Instance> instances) {
    int share = PARTITIONS / instances.size();
    until(
        () ->
            instances.stream().allMatch(each -> each.worked.get() >= share)
                && instances.stream().mapToInt(each -> each.worked.get()).sum() == PARTITIONS);
  }

  private static void timeUpdates(int round, List<BalsaStore> stores) {
    long startNanos = System.nanoTime();
    stores.stream()
        .map(store -> update(store.value("value", Long.class, 0L), UPDATES))
        .toList()
        .forEach(CompletableFuture::join);
    long millis = (System.nanoTime() - startNanos) / 1_000_000;
    System.out.printf(
        "round %d: %d competing updates a second%n", round, 1_000L * INSTANCES * UPDATES / millis);
  }

  private static CompletableFuture<Long> update(SharedValue<Long> value, int times) {
    CompletableFuture<Long> updated = value.updateAsync(old -> old + 1).toCompletableFuture();
    return times == 1 ? updated : updated.thenCompose(none -> update(value, times - 1));
  }
}
