package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests waits in fork-join pools, and the clean-up of a cancelled task. */
class PooledThreadsTest {
  private static final int PARALLELISM = ForkJoinPool.getCommonPoolParallelism();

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
  void waitersLeaveTheCommonPoolAThreadForTheHolder(String method) {
    FencedLock lock = balsa.lock(method);
    Supplier<Boolean> wait =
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
    try (Hold hold = done(lock.lockAsync())) {
      List<CompletableFuture<Boolean>> waiters = fillCommonPool(wait);

      done(CompletableFuture.runAsync(hold::close, ForkJoinPool.commonPool()));

      assertThat(waiters).map(Stores::done).containsOnly(true);
    }
  }

  @Test
  @Tag("extended")
  void anApplicationsPoolKeepsItsSize() {
    FencedLock lock = balsa.lock("own");
    try (ForkJoinPool pool = new ForkJoinPool(1);
        var _ = done(lock.lockAsync())) {
      Supplier<Boolean> wait = () -> lock.tryRun(Duration.ofSeconds(2), _ -> {});

      assertThat(done(CompletableFuture.supplyAsync(wait, pool))).isFalse();

      assertThat(pool.getPoolSize()).isOne();
    }
  }

  @Test
  void shortWaitsDoNotGiveEachTaskAThread() {
    FencedLock lock = balsa.lock("short");
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    int before = Math.max(ForkJoinPool.commonPool().getPoolSize(), PARALLELISM);

    IntStream.range(0, 200)
        .mapToObj(
            _ ->
                CompletableFuture.runAsync(
                    () -> lock.run(_ -> threads.add(Thread.currentThread()))))
        .toList()
        .forEach(Stores::done);

    assertThat(threads).hasSizeBetween(1, before + 10); // A stall of the machine may add a few.
  }

  @Test
  @Tag("extended")
  void aWaitInsideATransactionAsksForNoSpareThread() {
    FencedLock lock = balsa.lock("connection");
    try (StockDatabase database = new StockDatabase();
        var _ = done(lock.lockAsync())) {
      TransactionTemplate transactions = new TransactionTemplate(database.transactions());
      CompletableFuture<Thread> waiter = new CompletableFuture<>();
      CompletableFuture<Boolean> waited =
          CompletableFuture.supplyAsync(
              () -> {
                waiter.complete(Thread.currentThread());
                return transactions.execute(_ -> lock.tryRun(Duration.ofSeconds(3), _ -> {}));
              });

      Await.never("a managed block", Duration.ofSeconds(2), () -> isInManagedBlock(done(waiter)));

      assertThat(done(waited)).isFalse();
    }
  }

  private static boolean isInManagedBlock(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("managedBlock"));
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

  /** Returns when each thread of the common pool has begun the task. */
  private static List<CompletableFuture<Boolean>> fillCommonPool(Supplier<Boolean> task) {
    AtomicInteger begun = new AtomicInteger();
    Supplier<Boolean> counted =
        () -> {
          begun.incrementAndGet();
          return task.get();
        };
    List<CompletableFuture<Boolean>> all =
        IntStream.range(0, PARALLELISM)
            .mapToObj(_ -> CompletableFuture.supplyAsync(counted))
            .toList();
    until("the pool is full", () -> begun.get() == PARALLELISM);
    return all;
  }
}
