package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static io.vertx.core.ThreadingModel.EVENT_LOOP;
import static io.vertx.core.ThreadingModel.EXTERNAL;
import static io.vertx.core.ThreadingModel.VIRTUAL_THREAD;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.kit.Seed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestVerticle;
import io.reactivex.rxjava3.core.Single;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests timeouts on the wait for a lock and on the work under a lock, in Vert.x and RxJava. */
class GivingUpTest {
  private static final Duration MOMENT = Duration.ofMillis(200);

  private static final Map<ThreadingModel, TestVerticle> verticles =
      new EnumMap<>(ThreadingModel.class);

  @TempMember private static TestMember member;

  private final BalsaClient client = member.client();

  enum Request {
    LOCK,
    READ_LOCK,
    PERMIT,
    CAMPAIGN,
    WITH_LOCK;

    Future<?> send(BalsaClient client, AtomicBoolean hasRun) {
      LockOptions options = new LockOptions();
      return switch (this) {
        case LOCK -> client.lock("n");
        case READ_LOCK -> client.readLock("n", options);
        case PERMIT -> client.permit("n", 1, options);
        case CAMPAIGN -> client.election("n").campaign(Buffer.buffer("me"), options);
        case WITH_LOCK ->
            client.withLock("n", lock -> Future.succeededFuture(hasRun.getAndSet(true)));
      };
    }

    Future<?> hold(BalsaClient client) {
      return (this == PERMIT || this == CAMPAIGN ? this : LOCK).send(client, null);
    }
  }

  enum Way {
    TIMEOUT,
    TIMEOUT_AFTER_OPERATORS,
    AWAIT,
    AWAIT_AFTER_OPERATORS,
    GET_OF_THE_STAGE;

    /** Returns a future that fails with a timeout, or blocks and throws that failure. */
    Future<?> giveUp(Future<?> request) throws Exception {
      return switch (this) {
        case TIMEOUT -> request.timeout(30, MILLISECONDS);
        case TIMEOUT_AFTER_OPERATORS -> TIMEOUT.giveUp(withOperators(request));
        case AWAIT -> Future.succeededFuture(request.await(30, MILLISECONDS));
        case AWAIT_AFTER_OPERATORS -> AWAIT.giveUp(withOperators(request));
        case GET_OF_THE_STAGE ->
            Future.succeededFuture(
                request.toCompletionStage().toCompletableFuture().get(30, MILLISECONDS));
      };
    }

    private static Future<?> withOperators(Future<?> request) {
      return request.map(Function.identity()).compose(Future::succeededFuture).andThen(_ -> {});
    }

    boolean isPossibleOn(ThreadingModel model) {
      return switch (this) {
        case TIMEOUT, TIMEOUT_AFTER_OPERATORS -> true;
        case AWAIT, AWAIT_AFTER_OPERATORS -> model == EXTERNAL || model == VIRTUAL_THREAD;
        case GET_OF_THE_STAGE -> model != EVENT_LOOP;
      };
    }
  }

  static Stream<Arguments> modelsAndWays() {
    return Stream.of(ThreadingModel.values())
        .flatMap(
            model ->
                Stream.of(Way.values())
                    .filter(way -> way.isPossibleOn(model))
                    .map(way -> Arguments.of(model, way)));
  }

  /** Runs a step in a verticle. For the model {@code EXTERNAL}, it runs on the test's thread. */
  private static <T> T on(ThreadingModel model, Callable<T> step) throws Exception {
    return model == EXTERNAL
        ? step.call()
        : verticles
            .computeIfAbsent(model, _ -> TestVerticle.deploy(member.vertx(), model))
            .run(step);
  }

  private long keys() {
    return await(client.range(new RangeOptions().setPrefix(Buffer.buffer("balsa/"))))
        .items()
        .size();
  }

  @ParameterizedTest
  @MethodSource("modelsAndWays")
  void givingUpTheWaitWithdrawsTheRequest(ThreadingModel model, Way way) throws Exception {
    for (Request request : Request.values()) {
      BalsaLock holder = (BalsaLock) await(request.hold(client));
      AtomicBoolean hasRun = new AtomicBoolean();
      Future<?> waiting = on(model, () -> request.send(client, hasRun));

      assertThat(failure(on(model, () -> outcomeOf(() -> way.giveUp(waiting)))))
          .as("%s", request)
          .isInstanceOf(TimeoutException.class);

      await(holder.unlock());
      assertThat(failure(waiting)).as("%s", request).hasMessageContaining("caller");
      until("the queue of " + request + " is empty", () -> keys() == 0);
      assertThat(hasRun).isFalse();
    }
  }

  private static Future<?> outcomeOf(Callable<Future<?>> step) throws Exception {
    try {
      return step.call();
    } catch (TimeoutException e) {
      return Future.failedFuture(e);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aGrantThatRacesWithTheTimeoutIsEitherReceivedOrReleased(ThreadingModel model)
      throws Exception {
    Random random = new Random(Seed.of(GivingUpTest.class));
    for (int i = 0; i < 100; i++) {
      int micros = random.nextInt(2_000);
      boolean awaits = Way.AWAIT.isPossibleOn(model) && random.nextBoolean();
      Callable<Future<?>> request =
          awaits
              ? () -> Future.succeededFuture(client.lock("n").await(micros, MICROSECONDS))
              : () -> client.lock("n").timeout(micros, MICROSECONDS);
      if (await(on(model, () -> outcomeOf(request)).otherwiseEmpty()) instanceof BalsaLock lock) {
        assertThat(await(client.get(lock.key()))).isNotNull();
        await(lock.unlock());
      }
    }

    until("the queue is empty", () -> keys() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void aTimeoutLeavesWorkThatHasBegunItsLock(ThreadingModel model) throws Exception {
    Promise<BalsaLock> begun = Promise.promise();
    Promise<String> work = Promise.promise();
    Function<BalsaLock, Future<String>> begin =
        lock -> {
          begun.complete(lock);
          return model == VIRTUAL_THREAD
              ? Future.succeededFuture(work.future().await())
              : work.future();
        };
    Future<String> call = on(model, () -> client.withLock("n", begin));
    BalsaLock lock = await(begun.future());

    assertThat(failure(call.timeout(1, MILLISECONDS))).isInstanceOf(TimeoutException.class);

    never("the lock is released", MOMENT, () -> keys() == 0 || lock.isCancelled());
    work.complete("done");
    assertThat(await(call)).isEqualTo("done");
  }

  enum Cut {
    VERTX_TIMEOUT,
    RX_TIMEOUT,
    WRAPPED_TIMEOUT,
    JOB_TIMEOUT;

    Future<?> run(BalsaClient client, Promise<Void> begun, CompletableFuture<Void> mayEnd) {
      Function<Object, Future<Void>> step =
          any -> {
            begun.complete();
            return Vertx.currentContext().executeBlocking(mayEnd::join);
          };
      return switch (this) {
        case VERTX_TIMEOUT -> client.withLock("n", step.andThen(Cut::limited)::apply);
        case WRAPPED_TIMEOUT ->
            client.withLock(
                "n",
                lock ->
                    limited(step.apply(lock))
                        .recover(late -> Future.failedFuture(new IllegalStateException(late))));
        case RX_TIMEOUT ->
            Future.fromCompletionStage(
                io.balsa.rxjava3.client.BalsaClient.newInstance(client)
                    .rxWithLock(
                        "n",
                        lock ->
                            Single.fromCompletionStage(step.apply(lock).map(1).toCompletionStage())
                                .timeout(1, MILLISECONDS))
                    .toCompletionStage());
        case JOB_TIMEOUT ->
            client
                .job("n", new JobOptions().setPeriodMillis(3_600_000).setTimeoutMillis(20))
                .runIfDue(run -> Future.any(step.apply(run), run.cancelled()));
      };
    }

    private static Future<Void> limited(Future<Void> step) {
      return step.timeout(1, MILLISECONDS);
    }
  }

  static Stream<Arguments> modelsAndCuts() {
    return Stream.of(ThreadingModel.values())
        .flatMap(model -> Stream.of(Cut.values()).map(cut -> Arguments.of(model, cut)));
  }

  @ParameterizedTest
  @MethodSource("modelsAndCuts")
  void workThatIsCutShortKeepsItsLockUntilItsBlockingStepEnds(ThreadingModel model, Cut cut)
      throws Exception {
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    Promise<Void> begun = Promise.promise();
    Future<?> call = on(model, () -> cut.run(client, begun, mayEnd));
    try {
      await(begun.future()); // The timeouts count from here.
      never("the call ends", MOMENT, call::isComplete);
      until("the lock is held", () -> keys() > 0);
    } finally {
      mayEnd.complete(null);
    }

    assertThat(failure(call)).isNotNull();
    await(client.deletePrefix(Buffer.buffer("balsa/job/")));
    assertThat(keys()).isZero();
  }

  @Test
  void anOrdinaryFailureDoesNotWaitForUnrelatedBlockingSteps() {
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    try {
      Future<Void> call =
          client.withLock(
              "n",
              lock -> {
                Vertx.currentContext().executeBlocking(mayEnd::join);
                return Future.failedFuture("sold out");
              });

      assertThat(await(call.otherwiseEmpty().map(true), Duration.ofSeconds(20))).isTrue();
      assertThat(keys()).isZero();
    } finally {
      mayEnd.complete(null);
    }
  }
}
