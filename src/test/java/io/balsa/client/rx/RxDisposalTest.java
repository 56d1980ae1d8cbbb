package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaLock;
import io.balsa.client.JobInfo;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.client.BalsaClient;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.disposables.Disposable;
import io.reactivex.rxjava3.observers.TestObserver;
import io.reactivex.rxjava3.subjects.SingleSubject;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.rxjava3.core.streams.WriteStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disposes each kind of call at a known point. {@link RxOperatorsTest} does so at random times. */
class RxDisposalTest {
  private static final long DAY_MILLIS = 86_400_000;

  @TempMember private static TestMember member;

  private static void awaitLeasedKeys(int count) {
    until(count + " keys have a lease", () -> Leftovers.leasedKeys(member).size() == count);
  }

  /**
   * Runs a step on an event loop, so that no later result can arrive before the step has returned.
   */
  private static <T> T onEventLoop(Supplier<T> step) {
    Promise<T> done = Promise.promise();
    member.vertx().runOnContext(none -> done.complete(step.get()));
    return await(done.future());
  }

  @ParameterizedTest
  @EnumSource
  void aDisposedWaiterLeavesItsQueueWhileTheHolderStays(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    LockOptions options = new LockOptions();
    io.balsa.client.BalsaClient holder = ClientKind.HTTP.connect(member).getDelegate();
    List<BalsaLock> held =
        List.of(
            await(holder.lock("a")),
            await(holder.lock("b")),
            await(holder.lock("c")),
            await(holder.permit("d", 1, options)));
    Leadership leader = await(holder.election("e").campaign(Buffer.buffer("holder")));
    AtomicInteger runs = new AtomicInteger();
    List<Disposable> waiters =
        List.of(
            client.rxLock("a").test(),
            client.rxReadLock("b", options).test(),
            client.rxWithLock("c", lock -> Single.fromCallable(runs::incrementAndGet)).test(),
            client.rxPermit("d", 1, options).test(),
            client.election("e").rxCampaign(Buffer.buffer("waiter")).test());
    awaitLeasedKeys(10);

    waiters.forEach(Disposable::dispose);

    awaitLeasedKeys(5);
    held.forEach(lock -> await(lock.unlock()));
    await(leader.resign());
    Leftovers.awaitNone(member);
    assertThat(runs).hasValue(0);
  }

  @ParameterizedTest
  @EnumSource
  void aResourceThatArrivesAfterTheDisposalIsReleased(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    long ttl = Leftovers.TTL_SECONDS;

    disposeBeforeTheResult(client.rxLock("a"), lock -> lock.getDelegate().unlock());
    disposeBeforeTheResult(
        client.rxPermit("d", 2, new LockOptions()), permit -> permit.getDelegate().unlock());
    disposeBeforeTheResult(
        client.election("e").rxCampaign(Buffer.buffer("me")),
        leadership -> leadership.getDelegate().resign());
    disposeBeforeTheResult(client.rxLease(ttl), lease -> lease.getDelegate().revoke());
    disposeBeforeTheResult(client.rxExactlyOnce(ttl), session -> session.getDelegate().close());
    disposeBeforeTheResult(
        client.rxWatch(WatchOptions.ofKey("k")), watch -> watch.getDelegate().close());
    disposeBeforeTheResult(
        client.service("web").rxRegister(new ServiceInstance("h", 80), ttl),
        registration -> registration.getDelegate().deregister());

    // These calls take more round trips than the disposed calls, which have then had their effect.
    for (int i = 0; i < 3; i++) {
      await(client.getDelegate().withLock("barrier", lock -> Future.succeededFuture()));
    }
    Leftovers.awaitNone(member);
  }

  /**
   * Subscribes and disposes at once. If this thread is preempted, the call can finish during the
   * subscription. Its result then belongs to the subscriber, so the test releases it and starts
   * over.
   */
  private static <T> void disposeBeforeTheResult(Single<T> call, Consumer<T> release) {
    until(
        "a disposal precedes the result",
        () -> {
          List<T> emitted = onEventLoop(() -> disposedAtOnce(call)).values();
          emitted.forEach(release);
          return emitted.isEmpty();
        });
  }

  private static <T> TestObserver<T> disposedAtOnce(Single<T> call) {
    TestObserver<T> subscription = call.test();
    subscription.dispose();
    return subscription;
  }

  @ParameterizedTest
  @EnumSource
  void aDisposedWaitForALatchClosesItsWatch(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    await(member.client().latch("start").trySet(1));
    Disposable waiter = client.latch("start").rxAwait().test();
    until("the latch is watched", () -> Leftovers.watches(member) == 1);

    waiter.dispose();

    Leftovers.awaitNone(member);
  }

  @ParameterizedTest
  @EnumSource
  void workThatHasBegunIsNotDisturbedAndKeepsItsLock(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    SingleSubject<String> work = SingleSubject.create();
    AtomicBoolean hasLockEnded = new AtomicBoolean();
    Disposable call =
        client
            .rxWithLock(
                "a",
                lock -> {
                  lock.getDelegate().ended().onComplete(ended -> hasLockEnded.set(true));
                  return work;
                })
            .test();
    until("the work runs", work::hasObservers);

    call.dispose();

    Future<BalsaLock> rival = client.getDelegate().lock("a", new LockOptions().setWaitMillis(50));
    assertThat(await(rival.map("taken").otherwise("refused"))).isEqualTo("refused");
    assertThat(work.hasObservers()).isTrue();
    assertThat(hasLockEnded).isFalse();
    work.onSuccess("done");
    Leftovers.awaitNone(member);
  }

  @ParameterizedTest
  @EnumSource
  void workThatIsAlreadyQueuedOnTheCallersContextDoesNotBegin(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    String job = "queued-" + kind;
    AtomicInteger runs = new AtomicInteger();
    Single<Integer> work = Single.fromCallable(runs::incrementAndGet);
    Context worker = ((VertxInternal) member.vertx()).createWorkerContext();
    Promise<Void> disposed = Promise.promise();
    Promise<Void> granted = Promise.promise();
    // The caller's context is busy from the subscriptions until the disposals.
    worker.runOnContext(
        none -> {
          List<Disposable> calls =
              List.of(
                  client.rxWithLock("a", lock -> work).test(),
                  client.job(job, DAY_MILLIS).rxRunIfDue(run -> work).test());
          granted.future().toCompletionStage().toCompletableFuture().join();
          calls.forEach(Disposable::dispose);
          disposed.complete();
        });
    try {
      awaitLeasedKeys(2);
      until("the run is recorded as begun", () -> info(job).running() != null);
      await(client.getDelegate().withLock("barrier", lock -> Future.succeededFuture()));
    } finally {
      granted.complete();
    }

    await(disposed.future());

    Leftovers.awaitNone(member);
    assertThat(runs).hasValue(0);
    assertThat(info(job).failures()).isZero();
    assertThat(client.job(job, DAY_MILLIS).rxRunIfDue(run -> work).blockingGet()).isTrue();
  }

  private static JobInfo info(String job) {
    return await(member.client().job(job).info());
  }

  @ParameterizedTest
  @EnumSource
  void aDisposalAfterTheResultLeavesTheResultToTheSubscriber(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    var call = client.rxLock("a").test().awaitCount(1);

    call.dispose();

    await(client.getDelegate().withLock("barrier", lock -> Future.succeededFuture()));
    assertThat(Leftovers.leasedKeys(member)).hasSize(1);
    call.values().get(0).rxUnlock().blockingAwait();
  }

  @ParameterizedTest
  @EnumSource
  void aResultOfDisposedWorkIsNotMistakenForAResourceOfTheCall(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    SingleSubject<io.balsa.client.BalsaClient> work = SingleSubject.create();
    Disposable call = client.rxWithLock("a", lock -> work).test();
    until("the work runs", work::hasObservers);
    call.dispose();

    work.onSuccess(client.getDelegate());

    Leftovers.awaitNone(member);
    assertThat(client.rxWithLock("a", lock -> Single.just("open")).blockingGet()).isEqualTo("open");
  }

  @ParameterizedTest
  @EnumSource
  void disposingAPipeClosesTheWatchAndDoesNotEndTheDestination(ClientKind kind) {
    var watch = kind.connect(member).rxWatch(WatchOptions.ofKey("quiet")).blockingGet();
    Sink<WatchEvent> sink = new Sink<>();
    Disposable pipe = watch.rxPipeTo(WriteStream.newInstance(sink)).test();
    until("the key is watched", () -> Leftovers.watches(member) == 1);

    pipe.dispose();

    Leftovers.awaitNone(member);
    assertThat(sink.isEnded).isFalse();
  }
}
