package io.balsa;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Leadership;
import io.balsa.client.WatchOptions;
import io.balsa.kit.Await;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An undeployed verticle's streams deliver nothing more. What it begins after its undeployment, for
 * example in a late callback, ends at once.
 */
@Tag("extended")
@ParameterizedClass
@OnEachThreadingModel
class UndeployedVerticleTest {
  private static final Duration A_WHILE = Duration.ofMillis(500);

  /** The streams that begin with a read. */
  enum Kind {
    MIRROR,
    SCAN,
    BACKUP,
    VALUE,
    INSTANCES,
    LEADERS;

    ReadStream<?> open(BalsaClient client) {
      return switch (this) {
        case MIRROR -> client.mirror(WatchOptions.ofPrefix("prices/"));
        case SCAN -> client.scan("prices/");
        case BACKUP -> client.admin().backup();
        case VALUE -> client.value("limit", Integer.class, 5).observe();
        case INSTANCES -> client.service("shop").observe();
        case LEADERS -> client.election("boss").observe();
      };
    }
  }

  /** Records what a stream delivers, and how it ends. */
  private record Reader(ReadStream<?> stream, List<Object> items, Future<Void> ended) {
    static Reader of(ReadStream<?> stream) {
      List<Object> items = new CopyOnWriteArrayList<>();
      Promise<Void> ended = Promise.promise();
      stream.exceptionHandler(ended::tryFail).endHandler(ended::tryComplete).handler(items::add);
      return new Reader(stream, items, ended.future());
    }
  }

  @TempMember(small = true)
  private static TestMember member;

  private final Vertx vertx = member.vertx();
  private final BalsaClient shared = member.client();
  @Parameter private ThreadingModel model;
  private TestVerticle undeployed;

  @BeforeEach
  void deployAndUndeploy() {
    await(shared.deletePrefix(Buffer.buffer("prices/")));
    await(shared.put("prices/tea", "1"));
    undeployed = TestVerticle.deploy(vertx, model);
    undeployed.undeploy();
  }

  private <T> T late(Callable<T> step) {
    return undeployed.run(step);
  }

  /** Reads a stream in a new verticle, waits for a condition, and undeploys the verticle. */
  private Reader readAndUndeploy(Supplier<ReadStream<?>> stream, Predicate<Reader> isReady) {
    TestVerticle verticle = TestVerticle.deploy(vertx, model);
    Reader reader = verticle.run(() -> Reader.of(stream.get()));
    Await.until(() -> isReady.test(reader));
    verticle.undeploy();
    return reader;
  }

  private static String kindOf(Future<?> failing) {
    return ((BalsaException) failure(failing)).kind();
  }

  @Test
  void aWatchIsRefused() {
    assertThat(kindOf(late(() -> shared.watch(WatchOptions.ofPrefix("prices/")))))
        .isEqualTo(ErrorKinds.STREAM_CLOSED);
  }

  @Test
  void aMirrorGetsNoLaterChange() {
    AtomicInteger laterChanges = new AtomicInteger();
    late(
        () ->
            shared
                .mirror(WatchOptions.ofPrefix("prices/"))
                .exceptionHandler(closed -> {})
                .handler(
                    event ->
                        event.changes().stream()
                            .filter(change -> change.item().text().equals("2"))
                            .forEach(change -> laterChanges.incrementAndGet())));

    await(shared.put("prices/tea", "2"));

    Await.never("the mirror delivers", A_WHILE, () -> laterChanges.get() > 0);
  }

  @ParameterizedTest
  @EnumSource
  void aStreamDoesNotDeliverItsFirstRead(Kind kind) {
    Leadership leader = await(shared.election("boss").campaign(Buffer.buffer("me")));

    Reader reader = late(() -> Reader.of(kind.open(shared)));

    await(reader.ended().otherwiseEmpty());
    assertThat(reader.items()).isEmpty();
    assertThat(kindOf(reader.ended())).isEqualTo(ErrorKinds.STREAM_CLOSED);
    await(leader.resign());
  }

  @ParameterizedTest
  @EnumSource
  void aStreamThatWasPausedDeliversNothingWhenItResumes(Kind kind) {
    Leadership leader = await(shared.election("boss").campaign(Buffer.buffer("me")));
    Reader reader = readAndUndeploy(() -> kind.open(shared).pause(), _ -> true);

    reader.stream().resume();

    await(reader.ended().otherwiseEmpty());
    assertThat(reader.items()).isEmpty();
    await(leader.resign());
  }

  @Test
  void aScanThatLosesItsBufferedItemsDoesNotLookComplete() {
    await(shared.put("prices/water", "0"));
    Reader reader =
        readAndUndeploy(() -> shared.scan("prices/").pause().fetch(1), it -> !it.items().isEmpty());

    reader.stream().resume();

    assertThat(kindOf(reader.ended())).isEqualTo(ErrorKinds.STREAM_CLOSED);
    assertThat(reader.items()).hasSize(1);
  }

  @Test
  void aCollectedScanCompletesLikeAnyOtherCall() {
    assertThat(await(late(() -> shared.scan("prices/").collect(Collectors.toList())))).hasSize(1);
  }

  @Test
  void aJobAndALeaderTaskNeverRun() {
    AtomicInteger runs = new AtomicInteger();
    Supplier<Future<Integer>> work = () -> Future.succeededFuture(runs.incrementAndGet());

    late(() -> shared.job("tick", 1_000).schedule(run -> work.get()));
    late(() -> shared.election("boss").whileLeading(Buffer.buffer(), scope -> work.get()));

    Await.never("the work runs", A_WHILE, () -> runs.get() > 0);
  }

  @Test
  void aNewClientIsClosed() {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(member.url()));

    BalsaClient remote = late(() -> BalsaClient.create(vertx, options));
    BalsaClient onBus = late(() -> BalsaClient.onEventBus(vertx, Await.LIMIT.toMillis()));

    assertThat(kindOf(remote.lock("a"))).isEqualTo(ErrorKinds.CLIENT_CLOSED);
    assertThat(kindOf(onBus.lock("b"))).isEqualTo(ErrorKinds.CLIENT_CLOSED);
  }
}
