package io.balsa.client.lock;

import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.lease.Leases;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Channel;
import io.balsa.client.link.OldestKey;
import io.balsa.client.lock.LockRequest.Kind;
import io.balsa.client.watch.Watches;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Acquires distributed locks, semaphore permits and election leaderships for one client. It passes
 * each request to the {@link LocalQueue} of its lock, and lets requests with the same TTL share a
 * lease. The public methods are thread-safe.
 */
public final class Locks {
  private static final int WAITING_MAX = 100_000;

  private final Watches watches;
  private final Channel channel;
  private final Leases leases;
  private final Map<String, LocalQueue> queues = new HashMap<>(); // By prefix, while in use.
  private final Map<Long, SharedLease> shared = new HashMap<>(); // By time to live.
  private int waiting;

  /** Supplies the shared lease for a TTL. Requests with the same TTL have equal suppliers. */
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
   * Requests a lock, and returns a future that completes when the lock is held.
   *
   * @param prefix supplies the prefix of the lock's keys; if it throws, the request fails
   * @param limit how many holders may share the lock; see {@link HolderLimit}
   * @param stop once this future completes, the request is refused instead of waiting behind
   *     another request
   */
  public Future<HeldLock> lock(
      Supplier<String> prefix, int limit, LockOptions options, Future<?> stop) {
    return hold(Kind.LOCK, prefix, limit, options, stop);
  }

  /** Requests a semaphore permit, in the same way as {@link #lock}. */
  public Future<HeldLock> permit(
      Supplier<String> prefix, int permits, LockOptions options, Future<?> stop) {
    return hold(Kind.PERMIT, prefix, permits, options, stop);
  }

  private Future<HeldLock> hold(
      Kind kind, Supplier<String> prefix, int limit, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(
            () -> {
              String keys = prefix.get();
              return holder(copy.getHolder())
                  .compose(holder -> acquire(kind, keys, limit, holder, copy, stop));
            });
  }

  /** Campaigns in an election, and returns a future that completes when the candidate leads. */
  public Future<HeldLock> campaign(
      String prefix, Buffer value, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(() -> acquire(Kind.LEADERSHIP, prefix, HolderLimit.EXCLUSIVE, value, copy, stop));
  }

  /** Reads the key and value of the election's leader. The result is null if there is no leader. */
  public Future<KeyValue> leader(String prefix) {
    return LockQueue.first(channel, prefix, 0).map(OldestKey::holder);
  }

  /** Streams the leaders of an election; see {@link Election#observe}. */
  public ReadStream<KeyValue> observe(String prefix) {
    return new LeaderStream(watches, prefix, false);
  }

  /**
   * Streams the leaders like {@link Election#observe}, but outlasts refusals even with an exception
   * handler.
   */
  public ReadStream<KeyValue> leaders(String prefix) {
    return new LeaderStream(watches, prefix, true);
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

  /**
   * Returns the value for a lock's key: the given text, or the process name if the text is null.
   */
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

  /** Validates and queues a request. Must be called on the client's scheduler. */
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
    if (lease.takesKeys()) { // False if the grant was refused at once.
      shared.put(ttlSeconds, lease);
    }
    return lease;
  }
}
