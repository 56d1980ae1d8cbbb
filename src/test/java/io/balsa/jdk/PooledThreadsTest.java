package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests waits in a fork-join pool with one thread, and the clean-up of a cancelled task. */
class PooledThreadsTest {
  private static BalsaMember balsa;

  @BeforeAll
  static void start() {
    balsa = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"run", "lock", "tryRun"})
  void aWaiterLeavesThePoolAThreadForTheHolder(String method) {
    FencedLock lock = balsa.lock(method);
    Callable<Boolean> wait =
        () ->
            switch (method) {
              case "run" -> lock.call(_ -> true);
              case "tryRun" -> lock.tryRun(Duration.ofHours(1), _ -> {});
              default -> {
                lock.lock();
                lock.unlock();
                yield true;
              }
            };
    try (ForkJoinPool pool = new ForkJoinPool(1);
        Hold hold = done(lock.lockAsync())) {
      ForkJoinTask<Boolean> waiter = pool.submit(wait);
      awaitWaiter(method);

      done(CompletableFuture.runAsync(hold::close, pool));

      assertThat(waiter.join()).isTrue();
    }
  }

  @Test
  void aWaiterBlocksPlainlyIfThePoolHasNoSpareThread() {
    FencedLock lock = balsa.lock("full");
    try (ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            /* maximumPoolSize= */ 1,
            1,
            null,
            1,
            TimeUnit.MINUTES)) {
      CompletableFuture<String> waiter;
      try (var _ = done(lock.lockAsync())) {
        waiter = CompletableFuture.supplyAsync(() -> lock.call(_ -> "locked"), pool);
        awaitWaiter("full");
      }

      assertThat(done(waiter)).isEqualTo("locked");
    }
  }

  @Test
  void anInterruptedTaskCleansUpAndStaysInterrupted() {
    Latch latch = balsa.latch("parts");
    latch.trySet(1);

    Stores.Running<Boolean> task =
        Stores.run(
            () -> {
              try (Lease lease = balsa.lease(Duration.ofHours(1));
                  var _ = balsa.semaphore("parts", 1).acquire()) {
                balsa.put("part", "begun", lease);
                Thread.currentThread().interrupt();
              } finally {
                latch.countDown();
              }
              return Thread.interrupted();
            });

    assertThat(done(task.result())).isTrue();
    assertThat(latch.count()).isZero();
    assertThat(balsa.get("part")).isEmpty();
    balsa.semaphore("parts", 1).tryAcquire().orElseThrow().close();
  }

  private static void awaitWaiter(String name) {
    until("the task waits", () -> balsa.list("balsa/lock/" + name + "/").size() == 2);
  }
}
