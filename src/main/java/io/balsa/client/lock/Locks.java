package io.balsa.client.lock;

import io.balsa.client.BalsaLock;
import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.ProcessName;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.lease.Leases;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Channel;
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
  private final Watches watches;
  private final Channel channel;
  private final Leases leases;
  private final LocalQueues queues = new LocalQueues();
  private final Map<Long, SharedLease> shared = new HashMap<>(); // By time to live.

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
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(
            () -> {
              String keys = prefix.get();
              return holder(copy.getHolder())
                  .compose(holder -> acquire(keys, limit, holder, copy, stop))
                  .map(lock -> lock);
            });
  }

  /** The same for a candidate of an election. */
  public Future<Leadership> campaign(
      String prefix, Buffer value, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return channel
        .context()
        .call(() -> acquire(prefix, HolderLimit.EXCLUSIVE, value, copy, stop).map(lock -> lock));
  }

  /** The election whose candidates' keys have this prefix. */
  public Election election(String prefix) {
    return new QueueElection(this, watches, prefix);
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
                    .map(lease -> new StandingLease(this, channel.context(), lease)));
  }

  /** The value of a lock's key: this text, or the name of this process for null. */
  Future<Buffer> holder(String text) {
    return (text == null ? ProcessName.get(channel.scheduler()) : Future.succeededFuture(text))
        .map(Buffer::buffer);
  }

  private Future<QueuedLock> acquire(
      String prefix, int limit, Buffer value, LockOptions options, Future<?> stop) {
    return acquire(
        new LockRequest(prefix, limit, value, options.getWaitMillis(), stop),
        () -> sharedLease(options.getTtlSeconds()));
  }

  /** On the scheduler. */
  Future<QueuedLock> acquire(LockRequest request, Supplier<SharedLease> lease) {
    if (request.waitMillis() < 0) {
      return Future.failedFuture(
          ClientErrors.invalid(
              "waitMillis: found " + request.waitMillis() + ", expected 0 or more"));
    }
    if (channel.writer() instanceof Session session && session.isOver()) {
      return Future.failedFuture(session.over());
    }
    return new QueuedLock(watches, queues, request, lease).acquire();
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
            channel.scheduler(),
            leases.grant(ttlSeconds, KeptLease.Use.LOCKS),
            retired -> shared.remove(ttlSeconds, retired));
    if (lease.takesKeys()) { // Or it was refused at once.
      shared.put(ttlSeconds, lease);
    }
    return lease;
  }
}
