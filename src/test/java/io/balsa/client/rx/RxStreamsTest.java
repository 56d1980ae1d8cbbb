package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.ValueChange;
import io.balsa.client.ValueEntry;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.client.BalsaClient;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.subscribers.TestSubscriber;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.rxjava3.FlowableHelper;
import io.vertx.rxjava3.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stream ends exactly once, and a used stream never looks complete. */
class RxStreamsTest {
  private static final int KEYS = 30;

  @TempMember private static TestMember member;
  private static long compactedRevision;

  @BeforeAll
  static void fill() {
    compactedRevision = await(member.client().put("old", "1")).revision();
    long revision = 0;
    for (int i = 0; i < KEYS; i++) {
      revision = await(member.client().put("items/" + i, "v")).revision();
    }
    JsonObject body = JsonObject.of("revision", revision);
    DeliveryOptions compact = new DeliveryOptions().addHeader("op", "compact");
    await(member.vertx().eventBus().request("balsa.kv", body, compact));
    await(member.client().put("items/0", "after the compaction"));
    await(member.client().election("e").campaign(Buffer.buffer("leader")));
  }

  private static RangeOptions pages() {
    return new RangeOptions().setPrefix(Buffer.buffer("items/")).setLimit(10);
  }

  /** Opens one stream of each kind. Each has at least one item. */
  private static List<ReadStream<?>> streams(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    long last = await(member.client().get("items/0")).modRevision();
    List<ReadStream<?>> streams = new ArrayList<>();
    streams.add(client.scan(pages()));
    streams.add(client.rxWatch(WatchOptions.ofPrefix("items/").setFrom(last)).blockingGet());
    streams.add(client.mirror(WatchOptions.ofPrefix("items/")));
    streams.add(client.election("e").observe());
    streams.add(client.service("web").observe());
    if (kind != ClientKind.EVENT_BUS) {
      streams.add(client.admin().backup());
    }
    return streams;
  }

  private static <T> TestSubscriber<T> ended(Flowable<T> source) {
    return source.test().awaitDone(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void assertStreamClosed(Flowable<?> source) {
    ended(source)
        .assertNotComplete()
        .assertError(
            failure ->
                failure instanceof BalsaException refusal
                    && refusal.kind().equals(ErrorKinds.STREAM_CLOSED));
  }

  private static Flowable<?> failingOnce(Flowable<?> source) {
    AtomicBoolean hasFailed = new AtomicBoolean();
    return source.doOnNext(
        item -> {
          if (!hasFailed.getAndSet(true)) {
            throw new IllegalStateException("the consumer fails once");
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void aRetriedStreamFailsAsClosed(ClientKind kind) {
    streams(kind).forEach(stream -> assertStreamClosed(failingOnce(stream.toFlowable()).retry(3)));
  }

  @ParameterizedTest
  @EnumSource
  void aUsedStreamFailsForNewHandlersToo(ClientKind kind) {
    for (ReadStream<?> stream : streams(kind)) {
      io.vertx.core.streams.ReadStream<?> plain = stream.getDelegate();
      Promise<Throwable> failure = Promise.promise();
      ended(stream.toFlowable().take(1)).assertComplete();
      plain
          .exceptionHandler(failure::tryComplete)
          .handler(item -> failure.tryFail("a used stream has delivered " + item));

      assertThat(await(failure.future())).hasMessageContaining("can be read only once");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSecondSubscriberFailsAndLeavesTheFirstAlone(ClientKind kind) {
    for (ReadStream<?> stream : streams(kind)) {
      TestSubscriber<?> first = stream.toFlowable().test(0);

      assertStreamClosed(stream.toFlowable());
      assertStreamClosed(stream.toObservable().toFlowable(BackpressureStrategy.BUFFER));

      first.requestMore(1);
      until("the first subscriber has its item", () -> first.values().size() == 1);
      first.assertNoErrors().cancel();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aDeferredScanIsRetriedFromItsStart(ClientKind kind) {
    BalsaClient client = kind.connect(member);

    ended(failingOnce(Flowable.defer(() -> client.scan(pages()).toFlowable())).retry(3))
        .assertValueCount(KEYS)
        .assertComplete();
  }

  private static List<Flowable<?>> lazyStreams(BalsaClient client) {
    long last = await(member.client().get("items/0")).modRevision();
    return List.of(
        client.rxScan("items/"),
        client.rxScan(pages()),
        client.rxMirror(WatchOptions.ofPrefix("items/")),
        client.rxWatchEvents(WatchOptions.ofPrefix("items/").setFrom(last)));
  }

  @ParameterizedTest
  @EnumSource
  void aLazyStreamIsRetriedFromItsStart(ClientKind kind) {
    for (Flowable<?> stream : lazyStreams(kind.connect(member))) {
      Object first = stream.blockingFirst();

      ended(failingOnce(stream).retry(1).take(1).cast(Object.class)).assertResult(first);
    }
  }

  @Test
  void aStreamOfAClosedClientFailsSoThatRepeatEnds() {
    BalsaClient client = ClientKind.HTTP.connect(member);
    List<Flowable<?>> streams = new ArrayList<>(lazyStreams(client));
    streams.add(Flowable.defer(() -> client.service("web").observe().toFlowable()));
    streams.add(Flowable.defer(() -> client.election("e").observe().toFlowable()));
    client.rxClose().blockingAwait();

    for (Flowable<?> stream : streams) {
      ended(stream.repeat(3))
          .assertError(
              failure ->
                  failure instanceof RefusedException refusal
                      && refusal.kind().equals(ErrorKinds.CLIENT_CLOSED));
    }
  }

  @Test
  void aTypedValuesStreamServesOneSubscriberAsTheOtherStreamsDo() {
    BalsaClient client = ClientKind.EMBEDDED.connect(member);
    Flowable<String> states =
        client.value("observed", String.class, "default").observe().toFlowable();

    ended(states.take(1)).assertValue("default");

    assertStreamClosed(states);
  }

  @Test
  void typedValuesUnderAPrefixAreEmittedByName() {
    var limits = ClientKind.EMBEDDED.connect(member).values("limits/", Long.class, 1L);
    ValueEntry<Long> doubled = new ValueEntry.Good<>("acme", 2L);
    ended(limits.rxUpdate("acme", old -> 2 * old).toFlowable()).assertValue(2L);
    ended(limits.rxList().toFlowable()).assertValue(List.of(doubled));

    var changes = limits.observe();
    var subscriber = changes.toFlowable().take(2).test();
    ended(changes.rxSynced().andThen(limits.rxRemove("acme")).toFlowable()).assertValue(true);

    subscriber
        .awaitDone(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)
        .assertResult(doubled, new ValueChange.Removal<>("acme"));
  }

  @Test
  void anUnlimitedRetryOfAUsedStreamDoesNotBlockTheEventLoop() {
    Flowable<?> scan = ClientKind.EMBEDDED.connect(member).scan(pages()).toFlowable();
    ended(scan).assertComplete();
    Promise<TestSubscriber<?>> subscribed = Promise.promise();

    member.vertx().runOnContext(none -> subscribed.complete(scan.retry().test()));

    await(subscribed.future()).assertNotComplete().cancel();
  }

  @Test
  void noSignalOvertakesASlowOnSubscribe() {
    BalsaClient client = ClientKind.EMBEDDED.connect(member);
    List<String> signals = new CopyOnWriteArrayList<>();

    var _ =
        client
            .scan("nothing/")
            .toFlowable()
            .doOnComplete(() -> signals.add("complete"))
            .doOnSubscribe(
                subscription -> {
                  ended(client.scan(pages()).toFlowable()); // An empty scan would end meanwhile.
                  signals.add("subscribed");
                })
            .test();

    until(() -> signals.size() == 2);
    assertThat(signals).containsExactly("subscribed", "complete");
  }

  /** Opens a watch that fails as compacted, because its first revision is gone. */
  private static Future<WatchStream> doomedWatch() {
    io.balsa.client.BalsaClient client = ClientKind.HTTP.connect(member).getDelegate();
    return client.watch(WatchOptions.ofKey("old").setFrom(compactedRevision));
  }

  private static <T> T callOn(Context context, Supplier<T> call) {
    Promise<T> result = Promise.promise();
    context.runOnContext(none -> result.complete(call.get()));
    return await(result.future());
  }

  /**
   * The watches are opened and subscribed to on one context. Vert.x's adapter starts a stream
   * before it calls {@code onSubscribe}, so from another thread the failure could overtake that
   * call.
   */
  @Test
  void aFailedWatchDoesNotCompleteToo() {
    Context context = member.vertx().getOrCreateContext();
    WatchStream plain = await(callOn(context, RxStreamsTest::doomedWatch));
    io.balsa.rxjava3.client.WatchStream wrapped =
        io.balsa.rxjava3.client.WatchStream.newInstance(
            await(callOn(context, RxStreamsTest::doomedWatch)));

    for (Flowable<?> watch : List.of(FlowableHelper.toFlowable(plain), wrapped.toFlowable())) {
      TestSubscriber<?> subscriber = callOn(context, watch::test);
      subscriber.awaitDone(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);

      // This call queues behind the delivery of the stream's end.
      callOn(context, () -> subscriber).assertError(RefusedException.class).assertNotComplete();
    }
  }

  @Test
  void aCallbackProgramThatKeepsItsEndHandlerGetsBothCallsEvenIfItClosesTheWatch() {
    WatchStream watch = await(doomedWatch());
    List<String> calls = new CopyOnWriteArrayList<>();

    watch
        .exceptionHandler(
            failure -> {
              calls.add(((BalsaException) failure).kind());
              watch.close();
            })
        .endHandler(none -> calls.add("end"))
        .handler(event -> calls.add("event"));

    until(() -> calls.size() == 2);
    assertThat(calls).containsExactly("compacted", "end");
  }
}
