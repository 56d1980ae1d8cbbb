package io.balsa.client;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests streams and cancelled work in a verticle of each threading model. On a virtual thread, the
 * handlers and the work await, so the verticle runs Balsa's other tasks in the middle of them.
 */
@ParameterizedClass
@OnEachThreadingModel
class ThreadingModelsTest {
  private static final Duration MOMENT = Duration.ofMillis(100);
  private static final int KEYS = 300;

  @TempMember private static TestMember member;

  private final String name = UUID.randomUUID().toString();
  private final List<String> seen = new CopyOnWriteArrayList<>();
  @Parameter private ThreadingModel model;
  private TestVerticle verticle;

  enum Transport {
    EMBEDDED,
    HTTP,
    EVENT_BUS
  }

  @BeforeEach
  void deploy() {
    verticle = TestVerticle.deploy(member.vertx(), model);
  }

  @AfterEach
  void undeploy() {
    if (member.vertx().deploymentIDs().contains(verticle.context().deploymentID())) {
      verticle.undeploy();
    }
  }

  private BalsaClient connect(Transport transport) {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(member.url()));
    return verticle.run(
        () ->
            switch (transport) {
              case EMBEDDED -> member.client();
              case HTTP -> BalsaClient.create(member.vertx(), options);
              case EVENT_BUS -> BalsaClient.onEventBus(member.vertx(), 60_000);
            });
  }

  // ---- Streams

  /** Writes keys concurrently, so that their events arrive in batches. */
  private List<PutResult> write(String prefix) {
    List<Future<PutResult>> writes =
        IntStream.range(0, KEYS)
            .mapToObj(i -> member.client().put(name + prefix + (1_000 + i), "v"))
            .toList();
    return await(Future.all(writes)).list();
  }

  /** Records the beginning and the end of each call of the handler, and the end of the stream. */
  private <T> void read(ReadStream<T> stream, Function<T, Object> label) {
    stream
        .exceptionHandler(failure -> seen.add(failure.toString()))
        .endHandler(_ -> seen.add("end"))
        .handler(
            item -> {
              seen.add("begin " + label.apply(item));
              TestVerticle.yieldIfVirtual();
              seen.add("finish " + label.apply(item));
            });
  }

  private static List<String> oneAfterAnother(Stream<?> labels) {
    return labels.flatMap(label -> Stream.of("begin " + label, "finish " + label)).toList();
  }

  private void assertSeesInOrder(List<PutResult> writes) {
    until("all events are handled", () -> seen.size() >= 2 * writes.size());
    assertThat(seen).isEqualTo(oneAfterAnother(writes.stream().map(PutResult::revision).sorted()));
  }

  @ParameterizedTest
  @EnumSource
  void aWatchHandlesItsEventsInOrderAndOneAtATime(Transport transport) {
    BalsaClient client = connect(transport);
    read(
        await(verticle.run(() -> client.watch(WatchOptions.ofPrefix(name)))), WatchEvent::revision);

    assertSeesInOrder(write("/"));
  }

  @ParameterizedTest
  @EnumSource
  void aMirrorIsSyncedAfterItsFirstReadIsHandledAndThenKeepsTheOrder(Transport transport) {
    long first = await(member.client().put(name, "v")).revision();
    BalsaClient client = connect(transport);
    MirrorStream mirror = verticle.run(() -> client.mirror(WatchOptions.ofPrefix(name)));
    Future<List<String>> seenWhenSynced =
        verticle.run(() -> mirror.synced().map(_ -> List.copyOf(seen)));
    read(mirror, WatchEvent::revision);
    assertThat(await(seenWhenSynced)).containsExactly("begin " + first, "finish " + first);
    seen.clear();

    assertSeesInOrder(write("/"));
  }

  @ParameterizedTest
  @EnumSource
  void theCodeThatReceivesAWatchCanWaitForItsFirstEvents(Transport transport) {
    List<PutResult> writes = write("/");
    long first = writes.stream().mapToLong(PutResult::revision).min().orElseThrow();
    BalsaClient client = connect(transport);
    WatchOptions past = WatchOptions.ofPrefix(name).setFrom(first);
    Promise<WatchEvent> handled = Promise.promise();
    Function<WatchEvent, Object> revision =
        event -> {
          handled.tryComplete(event);
          return event.revision();
        };

    await(
        verticle.run(
            () ->
                client
                    .watch(past)
                    .compose(
                        watch -> {
                          read(watch, revision);
                          return then(handled.future(), Future::succeededFuture);
                        })));

    assertSeesInOrder(writes);
  }

  @Test
  void theCodeThatFollowsAMirrorsFirstLoadCanWaitForAChange() {
    Promise<WatchEvent> changed = Promise.promise();
    MirrorStream mirror = verticle.run(() -> member.client().mirror(WatchOptions.ofPrefix(name)));
    Supplier<Future<Void>> change =
        () ->
            then(
                Future.all(member.client().put(name, "v"), changed.future()),
                Future::succeededFuture);
    Future<Void> done = verticle.run(() -> mirror.synced().compose(_ -> change.get()));

    mirror.handler(changed::complete);

    await(done);
  }

  @Test
  void aScanEndsAfterItsLastItemIsHandled() {
    write("/");

    read(verticle.run(() -> member.client().scan(name)), KeyValue::keyText);

    until("the scan ends", () -> seen.contains("end"));
    assertThat(seen).last().isEqualTo("end");
    assertThat(seen.subList(0, seen.size() - 1))
        .isEqualTo(
            oneAfterAnother(IntStream.range(0, KEYS).mapToObj(i -> name + "/" + (1_000 + i))));
  }

  /** A member collects only one large result or revision at a time for its embedded client. */
  @Test
  void handlersOfLargeResultsAndEventsCanWaitForAnotherLargeResult() {
    BalsaClient client = member.client();
    Buffer prefix = Buffer.buffer(name);
    Buffer value = Buffer.buffer(new byte[700_000]);
    await(
        Future.all(
            client.put(name + 1, value), client.put(name + 2, value), client.put(name + 3, value)));
    Supplier<Future<RangeResult>> read = () -> client.range(new RangeOptions().setPrefix(prefix));
    Supplier<Future<Void>> readAgain = () -> then(read.get(), Future::succeededFuture);
    await(verticle.run(() -> read.get().compose(_ -> readAgain.get())));

    await(client.put(name + "/old/1", value));
    await(client.put(name + "/old/2", value));
    WatchOptions old = WatchOptions.ofPrefix(name + "/old/").setPrevious(true);
    Promise<Void> handled = Promise.promise();
    await(verticle.run(() -> client.watch(old)))
        .handler(_ -> Future.succeededFuture().compose(_ -> readAgain.get()).onComplete(handled));
    await(client.deletePrefix(Buffer.buffer(name + "/old/")));

    await(handled.future());
  }

  /** Continues after a future, in the style of the caller's threading model. */
  private static Future<Void> then(Future<?> first, Supplier<Future<Void>> next) {
    if (Thread.currentThread().isVirtual()) {
      first.await();
      return next.get();
    }
    return first.compose(_ -> next.get());
  }

  // ---- Cancellation

  /** Work that notices its cancellation, and then takes a last step. */
  static final class Work {
    final Promise<Void> begun = Promise.promise();
    final Promise<Void> told = Promise.promise();
    final Promise<Void> lastStep = Promise.promise();

    Future<Void> run(Future<?> cancelled) {
      begun.tryComplete();
      return then(
          cancelled.otherwiseEmpty(),
          () -> {
            told.tryComplete();
            return then(lastStep.future(), Future::succeededFuture);
          });
    }
  }

  enum Task {
    LEADER,
    JOB,
    PARTITION;

    Routine start(BalsaClient client, String name, Work work) {
      Function<Scope, Future<Void>> run = scope -> work.run(scope.cancelled());
      return switch (this) {
        case LEADER -> client.election(name).whileLeading(Buffer.buffer(), run);
        case JOB -> client.job(name, Duration.ofDays(365).toMillis()).schedule(run::apply);
        case PARTITION -> client.partitions(name, 1).whileOwning(run::apply);
      };
    }
  }

  private void assertWaitsForTheLastStep(Task task, Function<Routine, Future<Void>> stop) {
    Work work = new Work();
    Routine routine = verticle.run(() -> task.start(member.client(), name, work));
    await(work.begun.future());
    Work successor = new Work();
    successor.lastStep.complete();
    Routine next = task.start(connectOutsideOfVerticles(), name, successor);

    Future<Void> stopped = stop.apply(routine);

    await(work.told.future());
    never(
        "the work is given up",
        MOMENT,
        () -> stopped.isComplete() || successor.begun.future().isComplete());
    work.lastStep.complete();
    await(stopped);
    await(successor.begun.future());
    await(next.close());
  }

  private static BalsaClient connectOutsideOfVerticles() {
    return BalsaClient.onEventBus(member.vertx(), 60_000);
  }

  @ParameterizedTest
  @EnumSource
  void closingARoutineCancelsItsWorkAndWaitsForIt(Task task) {
    assertWaitsForTheLastStep(task, routine -> verticle.run(routine::close));
  }

  @ParameterizedTest
  @EnumSource
  void anUndeploymentCancelsTheWorkAndWaitsForIt(Task task) {
    assertWaitsForTheLastStep(
        task, _ -> member.vertx().undeploy(verticle.context().deploymentID()));
  }

  @Test
  void workLearnsThatItsLockIsLost() {
    Work work = new Work();
    work.lastStep.complete();
    Promise<String> key = Promise.promise();
    Function<BalsaLock, Future<Void>> run =
        lock -> {
          key.complete(lock.key());
          return work.run(lock.ended());
        };
    Future<Void> call = verticle.run(() -> member.client().withLock(name, run));

    await(member.client().delete(await(key.future())));

    assertThat(failure(call)).isInstanceOf(OutcomeUnknownException.class);
  }
}
