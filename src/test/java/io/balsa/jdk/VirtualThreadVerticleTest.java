package io.balsa.jdk;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the JDK API's locks in a verticle that runs one virtual thread at a time. */
class VirtualThreadVerticleTest {
  private static final Duration TTL = Duration.ofSeconds(5);

  private static BalsaMember balsa;

  @TempVertx private Vertx vertx;

  private final Promise<Void> isHeld = Promise.promise();
  private final Promise<Void> mayEnd = Promise.promise();

  private interface Task {
    void run() throws Exception;
  }

  @BeforeAll
  static void start() {
    balsa = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  @AfterEach
  void endWork() {
    mayEnd.tryComplete();
  }

  @Test
  void tasksMayAwaitUnderLocksThatDoNotExcludeEachOther() {
    Context verticle = deploy();
    FencedLock shared = balsa.readWriteLock("shared").readLock();
    AtomicInteger holders = new AtomicInteger();

    List<CompletableFuture<Void>> tasks =
        IntStream.range(0, 10)
            .mapToObj(
                i ->
                    in(
                        verticle,
                        () -> {
                          try (var _ = balsa.semaphore("many", 100).acquire()) {
                            shared.run(
                                _ ->
                                    balsa
                                        .lock("order-" + i)
                                        .run(
                                            _ -> {
                                              holders.incrementAndGet();
                                              mayEnd.future().await();
                                            }));
                          }
                        }))
            .toList();

    until("all hold their locks", () -> holders.get() == 10);
    mayEnd.complete();
    tasks.forEach(Stores::done);
  }

  /** Runs all cases together, because each takes over 20 s. */
  @Test
  @Tag("extended")
  void onlyAWaitThatKeepsAnotherTaskFromItsUnlockHasALimit() {
    FencedLock awaited = balsa.lock("awaited", TTL);
    FencedLock asynchronous = balsa.lock("asynchronous", TTL);
    FencedLock elsewhere = balsa.lock("elsewhere", TTL);
    Context first = deploy();
    Context second = deploy();
    CompletableFuture<Void> holder = in(first, () -> awaited.run(_ -> awaitEnd()));
    await(isHeld.future());
    CompletableFuture<Hold> hold = new CompletableFuture<>();
    CompletableFuture<Void> asynchronousHolder =
        in(
            second,
            () -> {
              try (Hold held = awaitLock("asynchronous")) {
                hold.complete(held);
                mayEnd.future().await();
              }
            });
    Stores.done(hold);
    CompletableFuture<Void> standby;
    try (var _ = Stores.done(elsewhere.lockAsync())) {
      standby = in(deploy(), () -> elsewhere.run(_ -> {}));
      Await.never("the standby gives up", Duration.ofSeconds(1), standby::isDone);

      Stream.of(
              in(first, () -> awaited.run(_ -> {})),
              in(second, () -> asynchronous.run(_ -> {})),
              in(deploy(), VirtualThreadVerticleTest::takeTheOnlyPermitTwice))
          .forEach(VirtualThreadVerticleTest::assertTimedOut);
    }

    mayEnd.complete();
    Stores.done(CompletableFuture.allOf(holder, asynchronousHolder, standby));
  }

  @Test
  void asynchronousWorkUnderALockRefusesNoWaitOfTheVerticle() {
    Context verticle = deploy();
    CompletableFuture<Void> work = new CompletableFuture<>();
    CompletableFuture<Void> first =
        in(
            verticle,
            () -> {
              var _ = balsa.lock("report").callAsync(_ -> work);
              awaitEnd();
            });
    await(isHeld.future());

    Stores.done(in(verticle, () -> balsa.lock("other").run(_ -> {})));

    work.complete(null);
    mayEnd.complete();
    Stores.done(first);
  }

  @Test
  void tasksThatAwaitTheirLocksAllGetThem() {
    Context verticle = deploy();
    Task task =
        () -> {
          try (var _ = awaitLock("advised")) {
            vertx.timer(1).await();
          }
        };

    IntStream.range(0, 20).mapToObj(_ -> in(verticle, task)).toList().forEach(Stores::done);
  }

  @Test
  void workThatNeverAwaitsRunsInOrderBesideALeaderAndOtherAwaits() {
    Context verticle = deploy();
    CompletableFuture<Void> leader =
        in(
            verticle,
            () -> {
              try (var _ = balsa.election("leader").campaign("me")) {
                balsa.lock("earlier").run(_ -> {});
                awaitEnd();
              }
            });
    await(isHeld.future());
    List<Integer> order = new ArrayList<>();

    IntStream.range(0, 20)
        .mapToObj(i -> in(verticle, () -> balsa.lock("lock-" + i % 3).run(_ -> order.add(i))))
        .toList()
        .forEach(Stores::done);

    assertThat(order).hasSize(20).isSorted();
    mayEnd.complete();
    Stores.done(leader);
  }

  @Test
  void anotherVerticleAndBlockingCodeMayWaitForTheAwaitingTask() {
    Context verticle = deploy();
    CompletableFuture<Void> holder =
        in(verticle, () -> balsa.lock("c1").run(_ -> balsa.lock("c2").run(_ -> awaitEnd())));
    await(isHeld.future());

    CompletableFuture<Void> other = in(deploy(), () -> balsa.lock("c1").run(_ -> {}));
    Future<String> blocking =
        verticle.executeBlocking(() -> balsa.lock("c2").call(_ -> "locked"), false);
    until("both wait", () -> balsa.list("balsa/lock/c").size() == 4);
    mayEnd.complete();

    Stores.done(CompletableFuture.allOf(holder, other));
    assertThat(await(blocking)).isEqualTo("locked");
  }

  /** Does on one thread what two requests do that Vert.x has queued together. */
  private static void takeTheOnlyPermitTwice() throws InterruptedException {
    FencedSemaphore semaphore = balsa.semaphore("only", 1, TTL);
    try (var _ = semaphore.acquire()) {
      semaphore.acquire().close();
    }
  }

  private void awaitEnd() {
    isHeld.complete();
    mayEnd.future().await();
  }

  private static Hold awaitLock(String name) {
    return Future.fromCompletionStage(balsa.lock(name).lockAsync()).await();
  }

  private static void assertTimedOut(CompletableFuture<Void> task) {
    assertThat(Stores.failure(task))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("not acquired", "virtual-thread verticle", "withLock");
  }

  private Context deploy() {
    Promise<Context> deployed = Promise.promise();
    await(
        vertx.deployVerticle(
            context -> Future.succeededFuture(deployed.tryComplete(context)),
            new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    return await(deployed.future());
  }

  private static CompletableFuture<Void> in(Context verticle, Task task) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    verticle.runOnContext(
        _ -> {
          try {
            task.run();
            ended.complete(null);
          } catch (Throwable e) {
            ended.completeExceptionally(e);
          }
        });
    return ended;
  }
}
