package io.balsa.client.rx;

import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchOptions;
import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.BalsaLock;
import io.balsa.rxjava3.client.Leadership;
import io.balsa.rxjava3.client.Lease;
import io.balsa.rxjava3.client.Registration;
import io.balsa.rxjava3.client.WatchStream;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Uses each Rx method that returns a stream or a resource as a correct application would: it holds
 * whatever is emitted for a moment, and then releases it. It notes holders that overlap.
 */
final class RxUses {
  private static final int READERS_MAX = 1_000_000;

  final List<String> problems = new CopyOnWriteArrayList<>();
  final AtomicInteger emitted = new AtomicInteger();
  final AtomicInteger unreleased = new AtomicInteger();

  // Each has the capacity of one lock, semaphore, election or job in the store.
  private final Semaphore lock = new Semaphore(READERS_MAX);
  private final Semaphore permits = new Semaphore(2);
  private final Semaphore leader = new Semaphore(1);
  private final Semaphore job = new Semaphore(1);

  /** Returns a source for each method, by {@code Class.method}. Each subscription calls it anew. */
  Map<String, Flowable<?>> of(BalsaClient client) {
    LockOptions options = new LockOptions();
    WatchOptions items = WatchOptions.ofPrefix("items/");
    RangeOptions pages = new RangeOptions().setPrefix(Buffer.buffer("items/")).setLimit(5);
    Map<String, Flowable<?>> uses = new LinkedHashMap<>();
    uses.put(
        "BalsaClient.rxLock",
        holding(client.rxLock("l"), "lock", lock, READERS_MAX, BalsaLock::rxUnlock));
    uses.put(
        "BalsaClient.rxReadLock",
        holding(client.rxReadLock("l", options), "reader", lock, 1, BalsaLock::rxUnlock));
    uses.put(
        "BalsaClient.rxPermit",
        holding(client.rxPermit("s", 2, options), "permit", permits, 1, BalsaLock::rxUnlock));
    uses.put(
        "Election.rxCampaign",
        holding(
            client.election("e").rxCampaign(Buffer.buffer("me")),
            "leader",
            leader,
            1,
            Leadership::rxResign));
    uses.put(
        "BalsaClient.rxWithLock",
        client.rxWithLock("l", held -> work("work", lock, READERS_MAX)).toFlowable());
    uses.put(
        "Job.rxRunIfDue",
        client.job("j", 1_000).rxRunIfDue(run -> work("job", job, 1)).toFlowable());
    uses.put("BalsaClient.rxLease", using(client.rxLease(Leftovers.TTL_SECONDS), Lease::rxRevoke));
    uses.put(
        "BalsaClient.rxExactlyOnce",
        using(client.rxExactlyOnce(Leftovers.TTL_SECONDS), BalsaClient::rxClose));
    uses.put(
        "Service.rxRegister",
        using(
            Single.defer(
                () ->
                    client
                        .service("web")
                        .rxRegister(new ServiceInstance("host", 80), Leftovers.TTL_SECONDS)),
            Registration::rxDeregister));
    uses.put("BalsaClient.rxWatch", using(client.rxWatch(items), WatchStream::rxClose));
    uses.put(
        "WatchStream.toFlowable",
        using(
            client.rxWatch(new WatchOptions(items).setFrom(1)),
            watch -> watch.toFlowable().take(3).ignoreElements()));
    uses.put("Latch.rxAwait", client.latch("closed").rxAwait().toFlowable());
    uses.put("BalsaClient.scan", Flowable.defer(() -> client.scan(pages).toFlowable()));
    uses.put("BalsaClient.mirror", Flowable.defer(() -> client.mirror(items).toFlowable()));
    uses.put("Election.observe", Flowable.defer(() -> client.election("e").observe().toFlowable()));
    uses.put("Service.observe", Flowable.defer(() -> client.service("web").observe().toFlowable()));
    uses.put(
        "SharedValue.observe",
        Flowable.defer(() -> client.value("v", String.class, "default").observe().toFlowable()));
    uses.put(
        "SharedValues.observe",
        Flowable.defer(() -> client.values("items/", String.class, "").observe().toFlowable()));
    uses.put("Admin.backup", Flowable.defer(() -> client.admin().backup().toFlowable()));
    return uses;
  }

  /** Releases each emitted resource, whatever the operators downstream do with it. */
  <T> Flowable<T> using(Single<T> call, Function<T, Completable> release) {
    return call.doOnSuccess(
            resource -> {
              emitted.incrementAndGet();
              unreleased.incrementAndGet();
              var _ =
                  release
                      .apply(resource)
                      .doFinally(unreleased::decrementAndGet)
                      .subscribe(() -> {}, failure -> problems.add("a release failed: " + failure));
            })
        .toFlowable();
  }

  private <T> Flowable<T> holding(
      Single<T> call, String what, Semaphore room, int size, Function<T, Completable> release) {
    return using(
        call, held -> work(what, room, size).flatMapCompletable(none -> release.apply(held)));
  }

  /** Occupies some room for a millisecond. */
  private Single<Long> work(String what, Semaphore room, int size) {
    return Single.defer(
        () -> {
          if (!room.tryAcquire(size)) {
            problems.add("overlap: " + what);
            return Single.just(0L);
          }
          return Single.timer(1, TimeUnit.MILLISECONDS).doOnSuccess(none -> room.release(size));
        });
  }
}
