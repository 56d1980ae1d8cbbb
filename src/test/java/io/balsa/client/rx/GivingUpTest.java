package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.kit.Seed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.reactivex.rxjava3.core.Single;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Random;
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
    GET_OF_THE_STAGE;

    void giveUp(Future<?> request) throws Exception {
      switch (this) {
        case TIMEOUT -> request.timeout(30, MILLISECONDS).await();
        case TIMEOUT_AFTER_OPERATORS ->
            request
                .map(Function.identity())
                .compose(Future::succeededFuture)
                .andThen(outcome -> {})
                .timeout(30, MILLISECONDS)
                .await();
        case AWAIT -> request.await(30, MILLISECONDS);
        case GET_OF_THE_STAGE ->
            request.toCompletionStage().toCompletableFuture().get(30, MILLISECONDS);
      }
    }
  }

  static Stream<Arguments> requestsAndWays() {
    return Stream.of(Request.values())
        .flatMap(request -> Stream.of(Way.values()).map(way -> Arguments.of(request, way)));
  }

  private long keys() {
    return await(client.range(new RangeOptions().setPrefix(Buffer.buffer("balsa/"))))
        .items()
        .size();
  }

  @ParameterizedTest
  @MethodSource("requestsAndWays")
  void givingUpTheWaitWithdrawsTheRequest(Request request, Way way) {
    BalsaLock holder = (BalsaLock) await(request.hold(client));
    AtomicBoolean hasRun = new AtomicBoolean();
    Future<?> waiting = request.send(client, hasRun);

    assertThatThrownBy(() -> way.giveUp(waiting)).isInstanceOf(TimeoutException.class);

    await(holder.unlock());
    assertThat(failure(waiting)).hasMessageContaining("caller");
    until("the queue is empty", () -> keys() == 0);
    assertThat(hasRun).isFalse();
  }

  @Test
  void aGrantThatRacesWithTheTimeoutIsEitherReceivedOrReleased() {
    Random random = new Random(Seed.of(GivingUpTest.class));
    for (int i = 0; i < 200; i++) {
      Future<BalsaLock> request = client.lock("n").timeout(random.nextInt(2_000), MICROSECONDS);
      BalsaLock lock = await(request.otherwiseEmpty());
      if (lock != null) {
        assertThat(await(client.get(lock.key()))).isNotNull();
        await(lock.unlock());
      }
    }

    until("the queue is empty", () -> keys() == 0);
  }

  @Test
  void aTimeoutLeavesWorkThatHasBegunItsLock() {
    Promise<BalsaLock> begun = Promise.promise();
    Promise<String> work = Promise.promise();
    Future<String> call =
        client.withLock(
            "n",
            lock -> {
              begun.complete(lock);
              return work.future();
            });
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

  @ParameterizedTest
  @EnumSource
  void workThatIsCutShortKeepsItsLockUntilItsBlockingStepEnds(Cut cut) {
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    Promise<Void> begun = Promise.promise();
    Future<?> call = cut.run(client, begun, mayEnd);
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
