package io.balsa.client.lock;

import io.balsa.client.BalsaLock;
import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.lease.Leases;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Channel;
import io.balsa.client.lock.LockRequest.Kind;
import io.balsa.client.watch.Outage;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The locks and leaderships of one client. Any thread. */
public final class Locks {
  private static final int WAITING_MAX = 100_000;

  private final Watches watches;
  private final Channel channel;
  private final Leases leases;
  private final Map<String, LocalQueue> queues = new HashMap<>(); // By prefix, while in use.
  private final Map<Long, SharedLease> shared = new HashMap<>(); // By time to live.
  private int waiting;

  /** Equal for all requests with one time to live. */
  private record WithTtl(Locks locks, long seconds) implements Supplier<SharedLease> {
    @Override
    public SharedLease get() {
      return locks.sharedLease(seconds);
    }
  }

  public Locks(Watches watches, Leases leases) {
    this.watches = watches;
    this.channel = watches.channel();
    this.leases = leases;
  }

  /**
   * Completes when the lock is held.
   *
   * @param prefix gives that of the lock's keys; what it throws fails the request
   * @param limit see {@link HolderLimit}
   * @param stop once it completes, the request is refused instead of waiting behind another
   */
  public Future<BalsaLock> lock(
      Supplier<String> prefix, int limit, LockOptions options, Future<?> stop) {
    return hold(Kind.LOCK, prefix, limit, options, stop);
  }

  /** The same for a permit of a semaphore. */
  public Future<BalsaLock> permit(
      Supplier<String> prefix, int permits, LockOptions options, Future<?> stop) {
    return hold(Kind.PERMIT, prefix, permits, options, stop);
  }

  private Future<BalsaLock> hold(
      Kind kind, Supplier<String> prefix, int limit, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(
            () -> {
              String keys = prefix.get();
              return holder(copy.getHolder())
                  .compose(holder -> acquire(kind, keys, limit, holder, copy, stop))
                  .map(lock -> lock);
            });
  }

  /** The same for a candidate of an election. */
  public Future<Leadership> campaign(
      String prefix, Buffer value, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(
            () ->
                acquire(Kind.LEADERSHIP, prefix, HolderLimit.EXCLUSIVE, value, copy, stop)
                    .map(lock -> lock));
  }

  /** The leader's key and value; null if there is none. */
  public Future<KeyValue> leader(String prefix) {
    return LockQueue.first(channel, prefix, 0).map(LockQueue.First::holder);
  }

  /** As {@link Election#observe}. */
  public ReadStream<KeyValue> observe(String prefix) {
    return new LeaderStream(watches, prefix, Outage.USUAL);
  }

  /** As {@link Election#observe}, but outlasts any outage. */
  public ReadStream<KeyValue> leaders(String prefix) {
    return new LeaderStream(watches, prefix, Outage.ENDLESS);
  }

  /** Grants a lease that lasts through outages of any length. */
  public Future<StandingLease> standingLease(long ttlSeconds) {
    return channel
        .context()
        .call(
            () ->
                leases
                    .grant(ttlSeconds, KeptLease.Use.STANDING)
                    .map(lease -> new StandingLease(this, channel, lease)));
  }

  /** The value of a lock's key: this text, or the name of this process for null. */
  Future<Buffer> holder(String text) {
    return (text == null ? channel.scheduler().processName() : Future.succeededFuture(text))
        .map(Buffer::buffer);
  }

  private Future<HeldLock> acquire(
      Kind kind, String prefix, int limit, Buffer value, LockOptions options, Future<?> stop) {
    WithTtl lease = new WithTtl(this, options.getTtlSeconds());
    return acquire(
        new LockRequest(kind, prefix, limit, value, lease, options.getWaitMillis(), stop));
  }

  /** On the scheduler. */
  Future<HeldLock> acquire(LockRequest request) {
    if (request.waitMillis() < 0) {
      return Future.failedFuture(
          ClientErrors.invalid(
              "waitMillis: found " + request.waitMillis() + ", expected 0 or more"));
    }
    if (channel.writer() instanceof Session session && session.isOver()) {
      return Future.failedFuture(session.endedError());
    }
    if (waiting == WAITING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(WAITING_MAX + " requests of this client wait for locks"));
    }
    waiting++;
    return queue(request.prefix()).add(request).andThen(outcome -> waiting--);
  }

  private LocalQueue queue(String prefix) {
    return queues.computeIfAbsent(
        prefix, absent -> new LocalQueue(watches, prefix, idle -> queues.remove(prefix, idle)));
  }

  private SharedLease sharedLease(long ttlSeconds) {
    SharedLease lease = shared.get(ttlSeconds);
    if (lease != null && lease.takesKeys()) {
      return lease;
    }
    if (lease != null) {
      lease.retire();
    }
    lease =
        new SharedLease(
            channel,
            leases.grant(ttlSeconds, KeptLease.Use.LOCKS),
            retired -> shared.remove(ttlSeconds, retired));
    if (lease.takesKeys()) { // Or it was refused at once.
      shared.put(ttlSeconds, lease);
    }
    return lease;
  }
}
