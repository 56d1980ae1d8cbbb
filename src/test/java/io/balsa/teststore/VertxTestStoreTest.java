package io.balsa.teststore;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.client.BalsaClient;
import io.balsa.client.JobOptions;
import io.balsa.client.Scope;
import io.balsa.client.ServiceInstance;
import io.balsa.jdk.TestStore;
import io.balsa.junit5.BalsaExtension;
import io.balsa.junit5.VertxTestStore;
import io.balsa.kit.Await;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestVerticle;
import io.reactivex.rxjava3.core.Single;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@ExtendWith(BalsaExtension.class)
class VertxTestStoreTest {
  private static final JobOptions NIGHTLY = new JobOptions().setTimeOfDay("03:00");

  @TempVertx private Vertx vertx;
  private final List<Instant> runs = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @OnEachThreadingModel
  void awaitsTheAsynchronousRunsOfAVerticle(ThreadingModel model, VertxTestStore store) {
    await(store.jumpTo(Instant.parse("2027-01-01T00:00:00Z")));
    BalsaClient client = store.connect("a");
    TestVerticle verticle = TestVerticle.deploy(vertx, model);
    verticle.run(
        () ->
            client
                .job("nightly", NIGHTLY)
                .schedule(_ -> vertx.timer(5).map(_ -> runs.add(store.clock().instant()))));

    await(verticle.run(() -> store.advance(Duration.ofDays(2))));

    assertThat(runs)
        .map(Instant::toString)
        .containsExactly("2027-01-01T03:00:00Z", "2027-01-02T03:00:00Z");
  }

  @ParameterizedTest
  @EnumSource(names = {"WORKER", "VIRTUAL_THREAD"})
  void aCrashEndsOnlyWhenTheBusySuccessorHasBegunItsTask(
      ThreadingModel model, VertxTestStore store) {
    BalsaClient a = store.connect("a");
    BalsaClient b = store.connect("b");
    a.election("e").whileLeading(Buffer.buffer(), Scope::cancelled);
    await(store.awaitIdle());
    AtomicBoolean leads = new AtomicBoolean();
    TestVerticle verticle = TestVerticle.deploy(vertx, model);
    Context context =
        verticle.run(
            () -> {
              b.election("e")
                  .whileLeading(
                      Buffer.buffer(),
                      scope -> {
                        leads.set(true);
                        return scope.cancelled();
                      });
              return Vertx.currentContext();
            });
    await(store.awaitIdle());
    CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
    context.runOnContext(_ -> mayGoOn.join());

    Future<Void> crashed = store.crash(a);
    try {
      Await.never("the crash ends", Duration.ofMillis(300), crashed::isComplete);
    } finally {
      mayGoOn.complete(null);
    }

    await(crashed);
    assertThat(leads).isTrue();
  }

  @Test
  void refusesToMoveTheTimeWhileItMoves(VertxTestStore store) {
    Promise<Void> mayEnd = Promise.promise();
    store.connect("a").job("nightly", NIGHTLY).schedule(_ -> mayEnd.future());
    Future<Void> first = store.advance(Duration.ofDays(1));

    Throwable refusal = Await.failure(store.advance(Duration.ofDays(1)));

    assertThat(refusal).hasMessageContaining("moving already");
    mayEnd.complete();
    await(first);
    await(store.advance(Duration.ofDays(1)));
    assertThat(store.clock().instant()).hasToString("2000-01-03T00:00:00Z");
  }

  @Test
  void anRxJobRunsOnTheSurvivorOfACrashInItsRun(VertxTestStore store) {
    BalsaClient a = store.connect("a");
    a.job("nightly", NIGHTLY).schedule(_ -> store.crash(a));
    io.balsa.rxjava3.client.BalsaClient.newInstance(store.connect("b"))
        .job("nightly", NIGHTLY)
        .schedule(_ -> Single.fromCallable(() -> runs.add(store.clock().instant())));

    await(store.advance(Duration.ofDays(1)));

    assertThat(runs).map(Instant::toString).containsExactly("2000-01-01T03:00:00Z");
  }

  @Test
  void aVerticleSeesARegistrationFollowTheFaults(VertxTestStore store) {
    BalsaClient a = store.connect("a");
    BalsaClient b = store.connect("b");
    await(a.service("shop").register(new ServiceInstance("127.0.0.1", 80)));
    List<Integer> counts = new CopyOnWriteArrayList<>();
    TestVerticle.deploy(vertx, ThreadingModel.EVENT_LOOP)
        .run(() -> b.service("shop").observe().handler(all -> counts.add(all.size())));

    await(store.pause(a));
    assertThat(counts).containsExactly(1, 0);
    await(store.resume(a));
    assertThat(counts).containsExactly(1, 0, 1);
    await(store.beginOutage());
    await(store.advance(Duration.ofHours(1)));
    await(store.endOutage());
    assertThat(counts).last().isEqualTo(1);
    await(store.crash(a));
    assertThat(counts).last().isEqualTo(0);
  }

  @Test
  void callsThatBlockAreRefusedOnAnEventLoop(VertxTestStore store) {
    TestVerticle verticle = TestVerticle.deploy(vertx, ThreadingModel.EVENT_LOOP);
    try (TestStore blocking = TestStore.start(Instant.EPOCH)) {
      verticle.run(() -> assertThatIllegalStateException().isThrownBy(blocking::awaitIdle));
      verticle.run(() -> assertThatIllegalStateException().isThrownBy(store::close));
    }

    assertThat(await(store.connect("a").get("k"))).as("a read of the open store").isNull();
  }
}
