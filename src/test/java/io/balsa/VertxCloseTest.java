package io.balsa;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.JobInfo;
import io.balsa.client.JobRun;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing Vert.x stops its member gracefully, after the work of its clients. */
@Tag("extended")
class VertxCloseTest {
  // So long that no period ends during a test.
  private static final long PERIOD_MILLIS = Duration.ofDays(365).toMillis();
  private static final long TIMEOUT_MILLIS = Await.LIMIT.toMillis();

  private final Vertx closing = Vertx.vertx();
  @TempVertx private Vertx next;
  @TempDir private Path directory;

  @AfterEach
  void close() {
    await(closing.close());
  }

  /** A job's work that ignores its cancellation, and ends when the test says so. */
  private static final class Work implements Function<JobRun, Future<Void>> {
    final Promise<JobRun> begun = Promise.promise();
    final Promise<Void> end = Promise.promise();

    @Override
    public Future<Void> apply(JobRun run) {
      begun.complete(run);
      return end.future();
    }
  }

  /** Deploys a verticle that owns an event-bus client. */
  private void deploy(
      long timeoutMillis,
      Function<BalsaClient, ?> onStart,
      Function<BalsaClient, Future<?>> onStop) {
    await(
        closing.deployVerticle(
            new VerticleBase() {
              private BalsaClient client;

              @Override
              public Future<?> start() {
                client = BalsaClient.onEventBus(vertx, timeoutMillis);
                var _ = onStart.apply(client);
                return Future.succeededFuture();
              }

              @Override
              public Future<?> stop() {
                return onStop.apply(client);
              }
            }));
  }

  /** Returns a future that completes when the client's scoped calls are cancelled. */
  private static Future<Void> cancellationOf(BalsaClient client, String lock) {
    Promise<Void> held = Promise.promise();
    Promise<Void> cancelled = Promise.promise();
    client.withLock(
        lock,
        taken -> {
          held.complete();
          return taken.ended().otherwiseEmpty().andThen(ended -> cancelled.complete());
        });
    await(held.future());
    return cancelled.future();
  }

  @Test
  void theWorkOfEmbeddedAndEventBusClientsIsCancelledTogetherAndRecorded() {
    BalsaOptions options = TestMember.small(directory);
    TestMember member = TestMember.start(closing, options);
    List<Work> works = List.of(new Work(), new Work(), new Work());
    Promise<BalsaClient> ofVerticle = Promise.promise();
    BalsaClient shared = BalsaClient.onEventBus(closing, TIMEOUT_MILLIS);
    member.client().job("embedded", PERIOD_MILLIS).schedule(works.get(0));
    shared.job("shared", PERIOD_MILLIS).runIfDue(works.get(1));
    deploy(
        TIMEOUT_MILLIS,
        client -> {
          ofVerticle.complete(client);
          return client.job("verticle", PERIOD_MILLIS).schedule(works.get(2));
        },
        client -> Future.succeededFuture());
    works.forEach(work -> await(work.begun.future()));
    Future<?> allCancelled =
        Future.all(
            cancellationOf(member.client(), "a"),
            cancellationOf(shared, "b"),
            cancellationOf(await(ofVerticle.future()), "c"));

    Future<Void> closed = closing.close();
    await(allCancelled); // No client waits for the work of another.
    works.get(0).end.complete();
    Await.never("the member stops", Duration.ofMillis(500), () -> !serves(shared));
    works.get(1).end.complete();
    works.get(2).end.complete();
    await(closed);

    BalsaClient restarted = TestMember.start(next, options).client();
    List<JobInfo> jobs = await(restarted.jobs());
    assertThat(jobs).hasSize(3).allMatch(job -> job.lastDoneMillis() != null);
    assertThat(await(restarted.scan("balsa/").collect(Collectors.toList())))
        .as("keys of locks")
        .noneMatch(item -> item.leaseId() != null);
  }

  private static boolean serves(BalsaClient client) {
    return await(client.get("k").map(true).otherwise(false));
  }

  @Test
  void aVerticleMayStillTakeALockWhenItStops() {
    TestMember.start(closing, TestMember.small(directory));
    Promise<String> outcome = Promise.promise();
    deploy(
        TIMEOUT_MILLIS,
        client -> client,
        client -> client.withLock("l", lock -> Future.succeededFuture("done")).andThen(outcome));

    await(closing.close());

    assertThat(await(outcome.future())).isEqualTo("done");
  }

  @Test
  void stoppingAMemberCancelsNoWorkOfEventBusOrOtherClients() {
    TestMember serving = TestMember.start(closing, TestMember.small(directory.resolve("serving")));
    TestMember other =
        TestMember.start(closing, TestMember.small(directory.resolve("other")).setEventBus("off"));
    BalsaClientOptions endpoint = new BalsaClientOptions().setEndpoints(List.of(other.url()));
    List<Future<Void>> cancellations =
        List.of(
            cancellationOf(BalsaClient.onEventBus(closing, TIMEOUT_MILLIS), "a"),
            cancellationOf(other.client(), "b"),
            cancellationOf(BalsaClient.create(closing, endpoint), "c"));

    serving.stop();

    assertThat(cancellations).noneMatch(Future::isComplete);
  }

  @Test
  void closingOneVertxCancelsNoWorkOnTheEventBusOfAnother() {
    TestMember.start(closing, TestMember.small(directory.resolve("closing")));
    TestMember.start(next, TestMember.small(directory.resolve("next")));
    Future<Void> cancellation = cancellationOf(BalsaClient.onEventBus(next, TIMEOUT_MILLIS), "a");

    await(closing.close());

    assertThat(cancellation.isComplete()).isFalse();
  }
}
