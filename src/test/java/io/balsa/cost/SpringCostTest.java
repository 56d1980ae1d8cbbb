package io.balsa.cost;

import static io.balsa.cost.Metric.ALLOCATED_BYTES;
import static io.balsa.cost.Metric.LOG_ENTRIES;
import static io.balsa.cost.Metric.REQUESTS;
import static io.balsa.cost.Setup.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Transactions;
import io.balsa.shedlock.BalsaLockProvider;
import io.balsa.spring.BalsaLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.integration.support.locks.LockRegistry;

/** The rows for Spring Integration's lock registry and for ShedLock. */
class SpringCostTest extends GrowthBenchmark {
  private static final Duration LONG = Duration.ofMinutes(10);

  @Test
  void registryLocksBesidePlainLocks() throws Exception {
    Cost plain =
        linear(
            HTTP,
            10,
            (cluster, n) -> {
              BalsaStore store = cluster.store();
              return () -> holdAll(n, i -> store.lock("order" + i, LONG));
            });
    Cost cost =
        linear(
            HTTP,
            10,
            (cluster, n) -> {
              LockRegistry registry = new BalsaLockRegistry(cluster.store(), LONG);
              return () -> holdAll(n, i -> registry.obtain("order" + i));
            });

    assertThat(cost.each(ALLOCATED_BYTES)).isLessThan(1.5 * plain.each(ALLOCATED_BYTES));
    assertThat(cost.each(REQUESTS)).isLessThan(1.5 * plain.each(REQUESTS));
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void registryLocksInOneTransaction(Setup setup) throws Exception {
    linear(
        setup,
        20,
        (cluster, n) -> {
          LockRegistry registry = new BalsaLockRegistry(cluster.store(), LONG);
          return () -> Transactions.run(() -> holdAll(n, registry::obtain), () -> {});
        });
  }

  private static void holdAll(int count, IntFunction<Lock> obtain) {
    List<Lock> locks = IntStream.range(0, count).mapToObj(obtain).toList();
    locks.forEach(Lock::lock);
    locks.forEach(Lock::unlock);
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void shedLockTasksRun(Setup setup) throws Exception {
    linear(
        setup,
        10,
        (cluster, n) -> {
          LockProvider provider = new BalsaLockProvider(cluster.store());
          return () -> lockTasks(provider, "task", n).forEach(SimpleLock::unlock);
        });
  }

  @Test
  void shedLockTasksBesideManyRunningTasks() throws Exception {
    flat(
        HTTP,
        20,
        (cluster, n) -> {
          LockProvider provider = new BalsaLockProvider(cluster.store());
          cluster.keepReachable(lockTasks(provider, "running", n));
          return () -> lockTasks(provider, "task", 20).forEach(SimpleLock::unlock);
        });
  }

  @Test
  void shedLockTasksInOneTransaction() throws Exception {
    linear(
        HTTP,
        20,
        (cluster, n) -> {
          LockProvider provider = new BalsaLockProvider(cluster.store());
          return () ->
              Transactions.run(
                  () -> lockTasks(provider, "task", n).forEach(SimpleLock::unlock), () -> {});
        });
  }

  /** Most instances of an application find a task locked, which must not cost a write. */
  @Test
  void shedLockTasksAreSkipped() throws Exception {
    Cost cost =
        linear(
            HTTP,
            20,
            (cluster, n) -> {
              cluster.keepReachable(lockTasks(new BalsaLockProvider(cluster.store()), "task", 1));
              LockProvider other = new BalsaLockProvider(cluster.store());
              return () ->
                  IntStream.range(0, n)
                      .forEach(i -> assertThat(other.lock(task("task0"))).isEmpty());
            });

    assertThat(cost.each(LOG_ENTRIES)).isLessThan(0.1);
  }

  private static List<SimpleLock> lockTasks(LockProvider provider, String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> provider.lock(task(prefix + i)).orElseThrow())
        .toList();
  }

  private static LockConfiguration task(String name) {
    return new LockConfiguration(Instant.now(), name, LONG, Duration.ZERO);
  }
}
