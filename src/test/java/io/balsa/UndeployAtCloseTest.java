package io.balsa;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bus.StopSteps;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.Leadership;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.Scope;
import io.balsa.client.spi.VertxCloseHook;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.Ports;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When Vert.x closes, its members and clients outlive the application's verticles. */
@Tag("extended")
class UndeployAtCloseTest {
  private static final Duration A_WHILE = Duration.ofMillis(300);
  // Shorter than the 30 s after which a member stops anyway.
  private static final Duration PROMPTLY = Duration.ofSeconds(20);
  private static final Supplier<Future<?>> NOTHING = Future::succeededFuture;

  private final Vertx closing = Vertx.vertx();
  @TempVertx private Vertx next;
  @TempDir private Path directory;

  @AfterEach
  void close() {
    await(closing.close());
  }

  private record Verticle(Supplier<Future<?>> onStart, Supplier<Future<?>> onStop)
      implements Deployable {
    @Override
    public Future<?> deploy(Context context) {
      return onStart.get();
    }

    @Override
    public Future<?> undeploy(Context context) {
      return onStop.get();
    }
  }

  private String deploy(Supplier<Future<?>> onStart, Supplier<Future<?>> onStop) {
    return await(closing.deployVerticle(new Verticle(onStart, onStop)));
  }

  private BalsaOptions options() {
    return TestMember.small(directory.resolve("member"));
  }

  private BalsaClient startMember() {
    return TestMember.start(closing, options()).client();
  }

  /** Also proves that the closed member has released its data directory. */
  private String readAfterRestart(String key) {
    return await(TestMember.start(next, options()).client().get(key)).text();
  }

  private static boolean serves(BalsaClient client) {
    return await(client.get("k").map(true).otherwise(false));
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aParentWritesInItsStopToTheMemberThatIsItsChild(ThreadingModel model) {
    BalsaVerticle child = new BalsaVerticle();
    DeploymentOptions ofChild =
        new DeploymentOptions().setThreadingModel(model).setConfig(options().toJson());
    deploy(
        () -> closing.deployVerticle(child, ofChild),
        () -> child.member().client().put("last", "words"));

    await(closing.close());

    assertThat(readAfterRestart("last")).isEqualTo("words");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVerticleResignsInItsStopThroughTheApplicationsClient(boolean isMemberInTheSameVertx) {
    String url = Ports.freeUrl();
    BalsaOptions served = options().setListenClientUrls(List.of(url));
    BalsaClient embedded =
        TestMember.start(isMemberInTheSameVertx ? closing : next, served).client();
    BalsaClient shared =
        BalsaClient.create(closing, new BalsaClientOptions().setEndpoints(List.of(url)));
    Lease lease = await(shared.lease(3_600));
    await(embedded.put("registered", "yes", new PutOptions().setLeaseId(lease.id())));
    LockOptions hour = new LockOptions().setTtlSeconds(3_600);
    Promise<Leadership> won = Promise.promise();
    Promise<Void> jobStopped = Promise.promise();
    Promise<Void> jobRuns = Promise.promise();
    shared
        .job("j", 3_600_000)
        .schedule(
            run ->
                Future.succeededFuture(jobRuns.tryComplete())
                    .compose(begun -> run.cancelled())
                    .andThen(jobStopped::handle));
    await(jobRuns.future());
    deploy(
        () -> shared.election("e").campaign(Buffer.buffer("me"), hour).andThen(won::handle),
        () ->
            shared
                .put("last", "job stopped " + jobStopped.future().isComplete())
                .compose(put -> won.future().result().resign()));

    Future<Void> closed = closing.close();

    Await.until("Vert.x has closed", PROMPTLY, closed::isComplete);
    BalsaClient reader =
        isMemberInTheSameVertx ? TestMember.start(next, options()).client() : embedded;
    assertThat(await(reader.get("last")).text()).isEqualTo("job stopped true");
    assertThat(await(reader.election("e").leader())).isNull();
    assertThat(await(reader.get("registered"))).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVerticlesWithLockFinishesWhileTheVerticleStops(boolean isOnEventBus) {
    BalsaClient embedded = startMember();
    Promise<Void> held = Promise.promise();
    Promise<Void> stopping = Promise.promise();
    Promise<Object> request = Promise.promise();
    deploy(
        () -> {
          BalsaClient client =
              isOnEventBus ? BalsaClient.onEventBus(closing, Await.LIMIT.toMillis()) : embedded;
          client
              .withLock(
                  "seat",
                  lock -> {
                    held.complete();
                    Future<?> booked = stopping.future().compose(none -> client.put("seat", "17"));
                    return Future.any(booked, lock.ended()).mapEmpty();
                  })
              .onComplete(request);
          return held.future();
        },
        () -> {
          stopping.complete();
          return request.future();
        });

    await(closing.close());

    await(request.future());
    assertThat(readAfterRestart("seat")).isEqualTo("17");
  }

  /** The two ways in which the warning about dropped timers tells work to end. */
  enum Remedy {
    END_IN_STOP,
    END_WITH_THE_LOCK
  }

  @ParameterizedTest
  @EnumSource
  void workThatATimerPacesPassesItsLockOnIfItFollowsTheAdvice(Remedy remedy) {
    String url = Ports.freeUrl();
    BalsaClient other =
        TestMember.start(next, options().setListenClientUrls(List.of(url))).client();
    BalsaClient shared =
        BalsaClient.create(closing, new BalsaClientOptions().setEndpoints(List.of(url)));
    AtomicBoolean isStopping = new AtomicBoolean();
    Promise<Void> stepped = Promise.promise();
    Promise<Void> done = Promise.promise();
    Function<BalsaLock, Future<Void>> work =
        lock -> {
          closing.setPeriodic(
              10,
              _ -> {
                stepped.tryComplete();
                if (isStopping.get()) {
                  done.tryComplete();
                }
              });
          if (remedy == Remedy.END_WITH_THE_LOCK) {
            lock.ended().onComplete(_ -> done.tryComplete());
          }
          return done.future();
        };
    deploy(
        () -> {
          shared.withLock("export", new LockOptions().setTtlSeconds(3_600), work);
          return stepped.future();
        },
        () -> {
          isStopping.set(remedy == Remedy.END_IN_STOP);
          return isStopping.get() ? done.future() : Future.succeededFuture();
        });
    Future<Boolean> successor =
        other.withLock("export", _ -> Future.succeededFuture(done.future().isComplete()));

    Future<Void> closed = closing.close();

    Await.until("Vert.x has closed", PROMPTLY, closed::isComplete);
    assertThat(await(successor)).as("the work had ended").isTrue();
  }

  @Test
  void noVerticleStopsBeforeTheBackgroundWorkOfEveryMemberHasEnded() {
    BalsaClient first = startMember();
    BalsaOptions ofSecond = TestMember.small(directory.resolve("second")).setEventBus("off");
    BalsaClient second = TestMember.start(closing, ofSecond).client();
    List<Promise<Scope>> begun = List.of(Promise.promise(), Promise.promise());
    List<Promise<Void>> ends = List.of(Promise.promise(), Promise.promise());
    Promise<Object> lastWrites = Promise.promise();
    AtomicBoolean isStopping = new AtomicBoolean();
    deploy(
        () -> {
          first
              .job("report", Duration.ofDays(365).toMillis())
              .schedule(run -> work(run, begun.get(0), ends.get(0)));
          second
              .election("boss")
              .whileLeading(Buffer.buffer(), scope -> work(scope, begun.get(1), ends.get(1)));
          return Future.all(begun.get(0).future(), begun.get(1).future());
        },
        () -> {
          isStopping.set(true);
          return Future.all(first.put("a", "1"), second.put("b", "2"))
              .mapEmpty()
              .andThen(lastWrites);
        });

    Future<Void> closed = closing.close();

    begun.forEach(scope -> await(scope.future().result().cancelled()));
    ends.get(0).complete();
    Await.never("the verticle stops", A_WHILE, isStopping::get);
    ends.get(1).complete();
    await(closed, PROMPTLY);
    await(lastWrites.future());
  }

  private static Future<Void> work(Scope scope, Promise<Scope> begun, Promise<Void> end) {
    begun.complete(scope);
    return end.future();
  }

  @Test
  void aChildThatFailsToStopKeepsNeitherItsSiblingNorItsAncestorsFromTheMember() {
    Verticle failing = new Verticle(NOTHING, () -> Future.failedFuture("a planted failure"));
    BalsaClient client = startMember();
    Promise<Void> flush = Promise.promise();
    Verticle slow =
        new Verticle(NOTHING, () -> flush.future().compose(none -> client.put("slow", "stopped")));
    Verticle parent =
        new Verticle(
            () -> Future.all(closing.deployVerticle(failing), closing.deployVerticle(slow)),
            () -> client.put("parent", "stopped"));
    deploy(() -> closing.deployVerticle(parent), () -> client.put("root", "stopped"));

    Future<Void> closed = closing.close();
    Await.never("the member stops", A_WHILE, () -> !serves(client));
    flush.complete();
    await(closed, PROMPTLY);

    BalsaClient restarted = TestMember.start(next, options()).client();
    assertThat(List.of("slow", "parent", "root"))
        .allMatch(key -> await(restarted.get(key)) != null);
  }

  @Test
  void everyVerticleOfARandomTreeStopsOnceAndAfterItsChildren() {
    BalsaClient client = startMember();
    Random random = Seed.random(UndeployAtCloseTest.class);
    List<Node> all = new ArrayList<>();
    for (int tree = 0; tree < 50; tree++) {
      await(closing.deployVerticle(new Node(random, 4, client, all)));
    }

    try (LogLines log = LogLines.warningsOf(StopSteps.class.getName())) {
      await(closing.close(), PROMPTLY);

      assertThat(log.count("WARN", "undeploy", Node.class.getName()))
          .isEqualTo(all.stream().filter(node -> node.end != Node.End.SUCCEEDS).count());
    }
    assertThat(all).allMatch(node -> node.stops.get() == 1, "has stopped once");
    assertThat(all).allMatch(node -> node.hasFollowedChildren, "has stopped after its children");
    assertThat(all).allMatch(node -> node.hasStopped, "could use the member");
  }

  /** A verticle with random children, whose {@code stop} ends in a random way. */
  private static final class Node implements Deployable {
    enum End {
      SUCCEEDS,
      FAILS_LATER,
      FAILS_AT_ONCE,
      THROWS
    }

    final End end;
    final AtomicInteger stops = new AtomicInteger();
    private final BalsaClient client;
    private final List<Node> children = new ArrayList<>();
    volatile boolean hasFollowedChildren;
    volatile boolean hasStopped;

    Node(Random random, int levels, BalsaClient client, List<Node> all) {
      this.client = client;
      this.end = random.nextBoolean() ? End.SUCCEEDS : End.values()[1 + random.nextInt(3)];
      for (int left = levels == 1 ? 0 : random.nextInt(4); left > 0; left--) {
        children.add(new Node(random, levels - 1, client, all));
      }
      all.add(this);
    }

    @Override
    public Future<?> deploy(Context context) {
      return Future.all(children.stream().map(context.owner()::deployVerticle).toList());
    }

    @Override
    public Future<?> undeploy(Context context) {
      stops.incrementAndGet();
      hasFollowedChildren = children.stream().allMatch(child -> child.hasStopped);
      // Vert.x refuses a second undeployment with the same exception.
      RuntimeException failure = new IllegalStateException("Already undeployed");
      hasStopped = end == End.FAILS_AT_ONCE || end == End.THROWS;
      return switch (end) {
        case SUCCEEDS -> write();
        case FAILS_LATER -> write().compose(none -> Future.failedFuture(failure));
        case FAILS_AT_ONCE -> Future.failedFuture(failure);
        case THROWS -> throw failure;
      };
    }

    private Future<?> write() {
      return client.put("k", "v").andThen(put -> hasStopped = put.succeeded());
    }
  }

  @Test
  void aVerticleMayStopTheMemberItself() {
    Balsa member = TestMember.start(closing, options()).balsa();
    deploy(NOTHING, () -> member.client().put("last", "words").compose(put -> member.stop()));

    await(closing.close(), PROMPTLY);

    assertThat(readAfterRestart("last")).isEqualTo("words");
  }

  @Test
  void aWorkerVerticleMayCloseVertx() {
    BalsaClient client = startMember();
    Promise<Context> ofWorker = Promise.promise();
    Verticle worker =
        new Verticle(
            () -> Future.succeededFuture(closing.getOrCreateContext()).andThen(ofWorker),
            () -> client.put("last", "words"));
    DeploymentOptions asWorker = new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER);
    await(closing.deployVerticle(worker, asWorker));
    Promise<Void> closed = Promise.promise();

    await(ofWorker.future()).runOnContext(none -> closing.close().onComplete(closed));

    await(closed.future(), PROMPTLY);
    assertThat(readAfterRestart("last")).isEqualTo("words");
  }

  /** A shutdown hook may undeploy a verticle, give up waiting for it, and then close Vert.x. */
  @Test
  void theCloseDoesNotWaitForAVerticleThatTheApplicationHasGivenUpOn() {
    await(startMember().put("k", "v"));
    Promise<Void> stopping = Promise.promise();
    String hanging =
        deploy(
            NOTHING,
            () -> {
              stopping.complete();
              return Promise.promise().future();
            });
    closing.undeploy(hanging);
    await(stopping.future());

    await(closing.close(), PROMPTLY);

    assertThat(readAfterRestart("k")).isEqualTo("v");
  }

  @Test
  @Tag("slow")
  void theMemberStopsAfterThirtySecondsButTheCloseWaitsForTheVerticle() {
    BalsaClient client = startMember();
    Promise<Void> flush = Promise.promise();
    deploy(NOTHING, flush::future);
    await(closing.deployVerticle(context -> Future.succeededFuture()));

    Future<Void> closed = closing.close();

    try (LogLines log = LogLines.warningsOf(VertxCloseHook.class.getName())) {
      Await.never("the member stops", PROMPTLY, () -> !serves(client));
      Await.until("the member has stopped", () -> !serves(client));
      assertThat(log.find("WARN", "verticles have not stopped"))
          .singleElement()
          .asString()
          .contains("verticles=[java:" + Verticle.class.getName() + "]");
    }
    Await.never("Vert.x closes", Duration.ofSeconds(3), closed::isComplete);
    flush.complete();
    await(closed);
  }

  @Test
  @Tag("slow")
  void aWithLockThatBlocksItsVerticleIsCancelledAfterThirtySeconds() {
    BalsaClient client = startMember();
    Promise<Context> ofWorker = Promise.promise();
    Verticle worker =
        new Verticle(
            () -> Future.succeededFuture(closing.getOrCreateContext()).andThen(ofWorker), NOTHING);
    DeploymentOptions asWorker = new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER);
    String deployment = await(closing.deployVerticle(worker, asWorker));
    Promise<Void> begun = Promise.promise();
    Function<BalsaLock, Future<Void>> work =
        lock -> {
          begun.complete();
          Await.until("the work is cancelled", lock::isCancelled);
          return Future.succeededFuture();
        };
    await(ofWorker.future()).runOnContext(none -> client.withLock("l", work));
    await(begun.future());

    Future<Void> undeployed = closing.undeploy(deployment);

    Await.never("the work is cancelled", PROMPTLY, undeployed::isComplete);
    await(undeployed, PROMPTLY);
  }
}
