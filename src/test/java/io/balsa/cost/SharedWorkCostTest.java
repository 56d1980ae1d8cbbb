package io.balsa.cost;

import static io.balsa.cost.Metric.LOG_ENTRIES;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.cost.Setup.THREE_MEMBERS;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.LockOptions;
import io.balsa.client.SharedValue;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The rows for partitions and typed values. */
class SharedWorkCostTest extends GrowthBenchmark {
  private static final int SHARE = 8;
  private static final int UPDATES = 10;
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10).dividedBy(3);

  /** Starts an instance, and returns the number of partitions that it works. */
  private static AtomicInteger work(BalsaClient client, int count) {
    AtomicInteger worked = new AtomicInteger();
    client
        .partitions("feed", count)
        .whileOwning(
            new LockOptions().setTtlSeconds(600),
            scope -> {
              worked.incrementAndGet();
              return scope.cancelled().andThen(none -> worked.decrementAndGet());
            });
    return worked;
  }

  @Test
  void oneInstanceTakesAllPartitions() throws Exception {
    linear(
        HTTP,
        100,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () -> {
            AtomicInteger worked = work(client, n);
            until(() -> worked.get() == n);
          };
        });
  }

  /** Each instance receives the new plan, but only the newcomer's partitions move. */
  @Test
  void anInstanceJoinsManyOthers() throws Exception {
    Cost cost =
        linear(
            THREE_MEMBERS,
            3,
            (cluster, n) -> {
              int count = SHARE * (n + 1);
              List<AtomicInteger> others =
                  cluster.clients(n).stream().map(client -> work(client, count)).toList();
              until(
                  () ->
                      others.stream().mapToInt(AtomicInteger::get).sum() == count
                          && others.stream().allMatch(each -> each.get() >= count / n));
              BalsaClient newcomer = cluster.client();
              return () -> {
                AtomicInteger worked = work(newcomer, count);
                until(() -> worked.get() == SHARE);
              };
            });

    assertThat(cost.total(LOG_ENTRIES)).isLessThan(2 * SHARE + 30);
  }

  @Test
  void clientsUpdateOneValue() throws Exception {
    AtomicLong nanos = new AtomicLong();
    Cost cost =
        linear(
            THREE_MEMBERS,
            5,
            (cluster, n) -> {
              List<SharedValue<Long>> values =
                  cluster.clients(n).stream().map(SharedWorkCostTest::valueOf).toList();
              return () -> {
                long start = System.nanoTime();
                await(Future.all(values.stream().map(each -> update(each, UPDATES)).toList()));
                nanos.set(System.nanoTime() - start);
              };
            });

    // Each client also grants the leases of its session and its locks, and renews them.
    double renewals = (double) nanos.get() / RENEWAL_INTERVAL.toNanos();
    assertThat(cost.each(LOG_ENTRIES)).isLessThan(4 * UPDATES + 2 * (2 + renewals));
  }

  @Test
  void clientsObserveOneValue() throws Exception {
    linear(
        HTTP,
        20,
        (cluster, n) -> {
          List<BalsaClient> clients = cluster.clients(n);
          return () -> {
            List<AtomicLong> seen = clients.stream().map(SharedWorkCostTest::observe).toList();
            until(() -> seen.stream().allMatch(latest -> latest.get() == 0));
            await(update(valueOf(cluster.local()), UPDATES));
            until(() -> seen.stream().allMatch(latest -> latest.get() == UPDATES));
          };
        });
  }

  private static SharedValue<Long> valueOf(BalsaClient client) {
    return client.value("value", Long.class, 0L);
  }

  private static AtomicLong observe(BalsaClient client) {
    AtomicLong latest = new AtomicLong(-1);
    valueOf(client).observe().handler(latest::set);
    return latest;
  }

  private static Future<Long> update(SharedValue<Long> value, int times) {
    Future<Long> updated = value.update(old -> old + 1);
    return times == 1 ? updated : updated.compose(none -> update(value, times - 1));
  }
}
