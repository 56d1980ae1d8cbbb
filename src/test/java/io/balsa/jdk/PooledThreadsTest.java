package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;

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
  @Tag("extended")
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
                try {
                  yield true;
                } finally {
                  lock.unlock();
                }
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
  @Tag("extended")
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
                TimeUnit.MINUTES);
        var _ = done(lock.lockAsync())) {
      Supplier<Boolean> wait = () -> lock.tryRun(Duration.ofSeconds(2), _ -> {});

      assertThat(done(CompletableFuture.supplyAsync(wait, pool))).isFalse();
    }
  }

  @Test
  void shortWaitsDoNotGiveEachTaskAThread() {
    FencedLock lock = balsa.lock("short");
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (ForkJoinPool pool = new ForkJoinPool(2)) {
      for (int i = 0; i < 100; i++) {
        pool.execute(() -> lock.run(_ -> threads.add(Thread.currentThread())));
      }
    }

    assertThat(threads).hasSizeBetween(1, 10); // A stall of the machine may add a few.
  }

  @Test
  @Tag("extended")
  void aWaitInsideATransactionAsksForNoSpareThread() {
    FencedLock lock = balsa.lock("connection");
    try (StockDatabase database = new StockDatabase();
        ForkJoinPool pool = new ForkJoinPool(1);
        var _ = done(lock.lockAsync())) {
      TransactionTemplate transactions = new TransactionTemplate(database.transactions());

      done(
          CompletableFuture.supplyAsync(
              () -> transactions.execute(_ -> lock.tryRun(Duration.ofSeconds(2), _ -> {})), pool));

      assertThat(pool.getPoolSize()).isOne();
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
