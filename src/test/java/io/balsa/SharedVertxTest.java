package io.balsa;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.Scope;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Expiring;
import io.balsa.examples.Stock;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests members and clients that share a Vert.x instance with application code that blocks, throws,
 * is undeployed or closes Vert.x.
 */
@Tag("extended")
class SharedVertxTest {
  private static final Duration MOMENT = Duration.ofMillis(100);
  private static final LockOptions BRIEF = new LockOptions().setTtlSeconds(3);

  @TempMember(small = true)
  private static TestMember server;

  @TempDir Path directory;
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private Vertx vertx;

  enum Way {
    EMBEDDED,
    HTTP,
    EVENT_BUS
  }

  private void createVertx(int loops) {
    vertx =
        Vertx.vertx(
            new VertxOptions().setEventLoopPoolSize(loops).setBlockedThreadCheckInterval(600_000));
  }

  @AfterEach
  void close() {
    unblocked.complete(null);
    await(vertx.close());
  }

  private Future<BalsaClient> open(Way way) {
    if (way == Way.HTTP) {
      String url = "http://localhost:" + server.port();
      return Future.succeededFuture(
          BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url))));
    }
    return Balsa.start(vertx, TestMember.small(directory).setEventBus("local"))
        .map(
            member -> way == Way.EMBEDDED ? member.client() : BalsaClient.onEventBus(vertx, 7_000));
  }

  /** Deploys a verticle with the given start method, and returns its context. */
  private Context deploy(ThreadingModel model, Supplier<Future<?>> start) {
    CompletableFuture<Context> found = new CompletableFuture<>();
    await(
        vertx.deployVerticle(
            context -> {
              found.complete(context);
              return start.get();
            },
            new DeploymentOptions().setThreadingModel(model)));
    return found.join();
  }

  private void block() {
    blocked.complete(null);
    unblocked.join();
  }

  private static void assertIsRenewed(BalsaLock lock) {
    Expiring lease = (Expiring) lock;
    AtomicLong last = new AtomicLong(lease.remainingMillis());
    until("the lease is renewed", () -> last.getAndSet(lease.remainingMillis()) < last.get());
  }

  /** The number of skipped event loops decides where Vert.x's round robin would put the member. */
  @ParameterizedTest
  @CsvSource({"EMBEDDED, 0", "EMBEDDED, 1", "HTTP, 0", "EVENT_BUS, 0", "EVENT_BUS, 1"})
  void aCreatorThatBlocksOneOfTwoLoopsCostsNoLease(Way way, int skipped) {
    createVertx(2);
    CompletableFuture<BalsaLock> held = new CompletableFuture<>();
    Context creator =
        deploy(
            ThreadingModel.EVENT_LOOP,
            () -> {
              Future<BalsaClient> opened = open(way);
              for (int i = 0; i < skipped; i++) {
                ((VertxInternal) vertx).createEventLoopContext();
              }
              return opened
                  .compose(client -> client.put("first", "call").map(client))
                  .compose(client -> client.lock("blocked", BRIEF))
                  .map(held::complete);
            });

    creator.runOnContext(none -> block());
    blocked.join();

    assertIsRenewed(held.join());
  }

  @ParameterizedTest
  @CsvSource({"EMBEDDED, 2", "EMBEDDED, 3", "HTTP, 3"})
  void aWatchHandlerOutsideOfVerticlesThatBlocksCostsNoLease(Way way, int loops) {
    createVertx(loops);
    BalsaClient client = await(open(way));
    BalsaLock lock = await(client.lock("watched", BRIEF));
    await(client.watch(WatchOptions.ofKey("trigger"))).handler(event -> block());

    client.put("trigger", "v");
    until(blocked::isDone);

    assertIsRenewed(lock);
  }

  private static void lackMemory(Object any) {
    throw new OutOfMemoryError("the application's");
  }

  @ParameterizedTest
  @EnumSource
  void errorsOfHandlersOutsideOfVerticlesAreTheApplications(Way way) {
    createVertx(2);
    List<Throwable> seen = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(seen::add);
    BalsaClient client = await(open(way));
    String name = "greedy-" + way;
    BalsaLock first = await(client.lock(name));
    await(client.watch(WatchOptions.ofKey(name))).handler(SharedVertxTest::lackMemory);
    first.ended().onSuccess(SharedVertxTest::lackMemory);
    client
        .lock(name)
        .onSuccess(
            second -> {
              second.ended().onSuccess(SharedVertxTest::lackMemory);
              client.put(name, "v").eventually(second::unlock);
              lackMemory(second);
            });

    await(first.unlock());

    // Vert.x drops the exceptions of a future's handlers if the future has no context.
    until("the watch's and the nested one are reported", () -> seen.size() >= 2);
    never(
        "it closes",
        Duration.ofMillis(600),
        () -> await(client.get(name).map(false).otherwise(true)));
  }

  // ---- Shutdowns

  private final CompletableFuture<Scope> leading = new CompletableFuture<>();
  private final Promise<Void> work = Promise.promise();

  private Future<?> lead(BalsaClient client) {
    return Future.succeededFuture(
        client
            .election("boss")
            .whileLeading(
                Buffer.buffer("me"),
                scope -> {
                  leading.complete(scope);
                  return work.future();
                }));
  }

  private void assertWaitsForTheLeader(Future<Void> shutdown, BalsaClient client) {
    until("it is cancelled", leading.join()::isCancelled);
    never("it is over", MOMENT, shutdown::isComplete);
    assertThat(await(client.election("boss").leader())).isNotNull();

    work.complete();

    await(shutdown);
    assertThat(await(server.client().election("boss").leader())).isNull();
  }

  @ParameterizedTest
  @CsvSource({"EMBEDDED, EVENT_LOOP", "HTTP, WORKER", "HTTP, VIRTUAL_THREAD"})
  void closingVertxWaitsForTheWork(Way way, ThreadingModel model) {
    createVertx(2);
    BalsaClient client = await(open(way));
    deploy(model, () -> lead(client));
    until(leading::isDone);

    assertWaitsForTheLeader(vertx.close(), client);
  }

  @ParameterizedTest
  @CsvSource({
    "EVENT_LOOP, true",
    "EVENT_LOOP, false",
    "WORKER, true",
    "WORKER, false",
    "VIRTUAL_THREAD, true",
    "VIRTUAL_THREAD, false"
  })
  void anUndeploymentWaitsForTheWork(ThreadingModel model, boolean isShared) {
    createVertx(2);
    CompletableFuture<BalsaClient> client = new CompletableFuture<>();
    if (isShared) {
      client.complete(await(open(Way.HTTP)));
    }
    Context verticle =
        deploy(
            model,
            () -> {
              if (!isShared) {
                client.complete(open(Way.HTTP).result());
              }
              return lead(client.join());
            });
    until(leading::isDone);

    assertWaitsForTheLeader(vertx.undeploy(verticle.deploymentID()), client.join());
  }

  @Test
  void workMayWaitForTheStopOfItsOwnMember() {
    createVertx(2);
    Balsa member = await(Balsa.start(vertx, TestMember.small(directory)));

    // A member that waited for the stopping work would give up after 30 s.
    await(member.client().withLock("own", lock -> member.stop()), Duration.ofSeconds(25));

    await(member.stop());
    assertThat(Await.failure(member.client().get("k"))).hasMessageContaining("closed");
  }

  /** With so few event loops, some verticles are first assigned a loop of the application. */
  @Test
  void aStoppedMemberLeavesTheHeapThoughItsVertxGoesOn() {
    createVertx(3);

    WeakReference<Stock> machine = machineOfAStoppedMember();

    until(
        "the member is collected",
        () -> {
          System.gc();
          return machine.refersTo(null);
        });
  }

  /** A member refers to its machines for as long as it is in the heap. */
  private WeakReference<Stock> machineOfAStoppedMember() {
    Stock machine = new Stock();
    TestMember.start(vertx, TestMember.small(directory).addMachine(machine)).stop();
    return new WeakReference<>(machine);
  }
}
