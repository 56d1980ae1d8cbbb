package io.balsa;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Leadership;
import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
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
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Work under a lock does not keep a verticle from stopping. */
@Tag("extended")
class StoppingVerticleTest {
  // Shorter than the 30 s after which a member stops anyway.
  private static final Duration PROMPTLY = Duration.ofSeconds(20);
  private static final long PERIOD_MILLIS = Duration.ofDays(365).toMillis();
  private static final Supplier<Future<?>> NOTHING = Future::succeededFuture;

  @TempMember(small = true)
  private static TestMember remote;

  private final Vertx closing = Vertx.vertx();
  private final String name = UUID.randomUUID().toString();
  @TempDir private Path directory;

  enum Client {
    REMOTE,
    EMBEDDED
  }

  enum Stop {
    CLOSE,
    UNDEPLOY
  }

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

  /** Work that blocks its thread until it sees its cancellation. */
  private static final class Blocker {
    final Promise<Void> begun = Promise.promise();
    final Promise<Void> cancelled = Promise.promise();

    Future<Void> block(BooleanSupplier isCancelled) {
      begun.complete();
      Await.until("the work is cancelled", isCancelled);
      cancelled.complete();
      return Future.succeededFuture();
    }
  }

  private BalsaClient connect() {
    return BalsaClient.create(
        closing, new BalsaClientOptions().setEndpoints(List.of(remote.url())));
  }

  private BalsaClient startMember() {
    return TestMember.start(closing, TestMember.small(directory)).client();
  }

  /** Deploys a verticle that calls the code in its {@code start} method. */
  private Future<String> deploy(ThreadingModel model, Runnable code, Future<?> started) {
    Supplier<Future<?>> onStart =
        () -> {
          code.run();
          return started;
        };
    return closing.deployVerticle(
        new Verticle(onStart, NOTHING), new DeploymentOptions().setThreadingModel(model));
  }

  @ParameterizedTest
  @CsvSource({
    "REMOTE, CLOSE, WORKER",
    "REMOTE, UNDEPLOY, WORKER",
    "EMBEDDED, CLOSE, WORKER",
    "EMBEDDED, UNDEPLOY, WORKER",
    "REMOTE, CLOSE, VIRTUAL_THREAD",
    "REMOTE, UNDEPLOY, VIRTUAL_THREAD",
    "EMBEDDED, CLOSE, VIRTUAL_THREAD",
    "EMBEDDED, UNDEPLOY, VIRTUAL_THREAD"
  })
  void backgroundWorkThatBlocksItsVerticleIsCancelled(
      Client kind, Stop stop, ThreadingModel model) {
    BalsaClient embedded = kind == Client.EMBEDDED ? startMember() : null;
    Supplier<BalsaClient> client = () -> embedded == null ? connect() : embedded;
    Blocker job = new Blocker();
    Blocker triggered = new Blocker();
    Blocker leader = new Blocker();
    List<Runnable> starts =
        List.of(
            () ->
                client.get().job(name, PERIOD_MILLIS).schedule(run -> job.block(run::isCancelled)),
            () ->
                client
                    .get()
                    .job(name + "-once", PERIOD_MILLIS)
                    .runIfDue(run -> triggered.block(run::isCancelled)),
            () ->
                client
                    .get()
                    .election(name)
                    .whileLeading(Buffer.buffer(), scope -> leader.block(scope::isCancelled)));
    List<String> deployments = starts.stream().map(start -> deployAndRun(model, start)).toList();
    List<Blocker> blockers = List.of(job, triggered, leader);
    blockers.forEach(blocker -> await(blocker.begun.future()));

    await(
        stop == Stop.CLOSE
            ? closing.close()
            : Future.all(deployments.stream().map(closing::undeploy).toList()).<Void>mapEmpty(),
        PROMPTLY);

    assertThat(blockers).allMatch(blocker -> blocker.cancelled.future().succeeded());
  }

  /** Calls the code after the start, so that its work cannot block the deployment. */
  private String deployAndRun(ThreadingModel model, Runnable code) {
    Promise<Context> context = Promise.promise();
    Runnable onStart = () -> context.complete(closing.getOrCreateContext());
    String deployment = await(deploy(model, onStart, Future.succeededFuture()));
    await(context.future()).runOnContext(none -> code.run());
    return deployment;
  }

  @Test
  void aJobThatBlocksAVerticleDuringItsStartIsCancelled() {
    Blocker job = new Blocker();
    deploy(
        ThreadingModel.WORKER,
        () -> connect().job(name, PERIOD_MILLIS).schedule(run -> job.block(run::isCancelled)),
        Promise.promise().future());
    await(job.begun.future());

    await(closing.close(), PROMPTLY);

    assertThat(job.cancelled.future().succeeded()).isTrue();
  }

  @Test
  void anUndeploymentCancelsNoJobOfAnotherVerticle() {
    BalsaClient shared = connect();
    Blocker job = new Blocker();
    deployAndRun(
        ThreadingModel.WORKER,
        () -> shared.job(name, PERIOD_MILLIS).schedule(run -> job.block(run::isCancelled)));
    String other =
        deployAndRun(
            ThreadingModel.WORKER,
            () -> shared.job(name + "-other", PERIOD_MILLIS).schedule(run -> done()));
    await(job.begun.future());

    assertThat(closing.deploymentIDs()).hasSize(2);
    await(closing.undeploy(other));

    Await.never("the job is cancelled", Duration.ofMillis(200), job.cancelled.future()::isComplete);
  }

  /** All cases share one test, because each has to wait for the limit. */
  @Test
  void onlyRequestsThatStillWaitForTheirLockAreRefused() {
    BalsaClient embedded = startMember();
    await(embedded.lock("busy"));
    BalsaLock soonFree = await(embedded.lock("soon-free"));
    BalsaLock forStop = await(embedded.lock("for-stop"));
    await(remote.client().lock(name));
    Promise<Void> stopping = Promise.promise();
    Promise<Void> refused = Promise.promise();
    Supplier<Future<?>> waitsForEver = () -> embedded.withLock("busy", lock -> done());
    Future<?> waiting = request(waitsForEver);
    Future<?> bare = request(() -> embedded.lock("busy"));
    Future<?> remoteWaiting = request(() -> connect().withLock(name, lock -> done()));
    Future<?> late = request(() -> onContext(stopping).compose(none -> waitsForEver.get()));
    Future<?> served = request(() -> embedded.withLock("soon-free", lock -> done()));
    Future<?> working =
        request(
            () ->
                embedded.withLock(
                    "free", lock -> refused.future().map(none -> lock.isCancelled())));
    Promise<Void> flushed = Promise.promise();
    Supplier<Future<?>> onStop =
        () -> embedded.withLock("for-stop", lock -> done()).andThen(flushed);
    await(closing.deployVerticle(new Verticle(NOTHING, onStop)));
    Supplier<Future<?>> signal = () -> done().andThen(stopping);
    await(closing.deployVerticle(new Verticle(NOTHING, signal)));

    Future<Void> closed = closing.close();
    await(stopping.future());
    await(soonFree.unlock());

    await(Future.join(waiting, bare, remoteWaiting, late).otherwiseEmpty(), PROMPTLY);
    assertThat(List.of(waiting, bare, remoteWaiting, late))
        .allSatisfy(
            call ->
                assertThat(((RefusedException) call.cause()).kind())
                    .isEqualTo(ErrorKinds.CLIENT_CLOSED));
    Await.never("the flush ends", Duration.ofMillis(300), flushed.future()::isComplete);
    refused.complete();
    await(forStop.unlock());
    await(closed, PROMPTLY);
    await(Future.all(served, working, flushed.future()));
  }

  @Test
  void aVerticleThatStopsGetsNoLeadershipAndAStoppedOneNoLock() {
    BalsaClient embedded = startMember();
    Leadership leader = await(embedded.election("e").campaign(Buffer.buffer("leader")));
    BalsaLock holder = await(embedded.lock("l"));
    List<Future<?>> waits = new CopyOnWriteArrayList<>();
    Supplier<Future<?>> onStart =
        () -> {
          waits.add(embedded.election("e").campaign(Buffer.buffer("standby")));
          waits.add(embedded.lock("l"));
          return done();
        };
    String id = await(closing.deployVerticle(new Verticle(onStart, leader::resign)));

    await(closing.undeploy(id));
    await(holder.unlock());

    await(Future.join(waits).otherwiseEmpty());
    assertThat(waits)
        .allSatisfy(wait -> assertThat(wait.cause()).hasMessageContaining("undeployed"));
    await(await(embedded.election("e").campaign(Buffer.buffer("next"))).resign());
    await(await(embedded.lock("l")).unlock());
  }

  @Test
  void aCampaignThatIsRepeatedDuringTheStopIsWithdrawnToo() {
    BalsaClient embedded = startMember();
    Supplier<Future<?>> campaign = () -> embedded.election("e").campaign(Buffer.buffer("late"));
    Promise<Throwable> refusal = Promise.promise();
    Supplier<Future<?>> onStop =
        () -> campaign.get().andThen(outcome -> refusal.complete(outcome.cause())).otherwiseEmpty();
    String id = await(closing.deployVerticle(new Verticle(NOTHING, onStop)));

    await(closing.undeploy(id));

    assertThat(await(refusal.future())).hasMessageContaining("undeployed");
    await(await(embedded.election("e").campaign(Buffer.buffer("next"))).resign());
  }

  private static Future<Void> done() {
    return Future.succeededFuture();
  }

  /** Returns the promise's future, which completes on the caller's context. */
  private static Future<Void> onContext(Promise<Void> promise) {
    return Future.fromCompletionStage(promise.future().toCompletionStage(), Vertx.currentContext());
  }

  /**
   * Deploys a verticle, and sends it a request that it serves with the call. Its {@code stop}
   * method waits for that request.
   */
  private Future<?> request(Supplier<Future<?>> call) {
    String address = UUID.randomUUID().toString();
    Promise<Void> arrived = Promise.promise();
    Promise<Void> outcome = Promise.promise();
    Supplier<Future<?>> onStart =
        () ->
            closing
                .eventBus()
                .consumer(
                    address,
                    message -> {
                      call.get().<Void>mapEmpty().onComplete(outcome);
                      arrived.complete();
                    })
                .completion();
    await(closing.deployVerticle(new Verticle(onStart, () -> outcome.future().otherwiseEmpty())));
    closing.eventBus().send(address, "request");
    await(arrived.future());
    return outcome.future();
  }
}
