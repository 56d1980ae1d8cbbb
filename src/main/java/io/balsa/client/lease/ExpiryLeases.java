package io.balsa.client.lease;

import io.balsa.client.LeaseInfo;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Grants the leases that delete expiring keys. Nobody renews or revokes them, so they outlive the
 * client. Keys that expire at about the same time share a lease, and the cluster drops a lease that
 * has lost all its keys. This class must be confined to one thread.
 */
public final class ExpiryLeases {
  // With authentication, a member checks each put against all keys of its lease.
  private static final int PUTS_MAX = 1_024;
  private static final int LEASES_MAX = 1_024;
  // An older lease may be dropped before a put arrives. On a slow link, a large value would then
  // not have the time to be sent again.
  private static final int LARGE_BYTES = 16 << 10;
  private static final long LARGE_REUSE_MILLIS = 1_000;

  private static final class Shared {
    private final Future<String> id;
    private final long number; // Counts this instance's grants.
    private final long grantedMillis;
    private int puts;

    Shared(Future<String> id, long number, long grantedMillis) {
      this.grantedMillis = grantedMillis;
      this.id = id;
      this.number = number;
    }
  }

  private final LongFunction<Future<LeaseInfo>> grant;
  private final LongSupplier nanos;
  private final LongUnaryOperator slackMillis;
  // By the earliest time at which each can end, in milliseconds of the monotonic clock.
  private final TreeMap<Long, Shared> byEnd = new TreeMap<>();
  private long grants;

  /**
   * Creates an instance without leases.
   *
   * @param grant grants a lease with a TTL in seconds
   * @param slackMillis gives the time that a new lease gets beyond a key's TTL in milliseconds. A
   *     key expires at most twice that time late
   */
  public ExpiryLeases(
      LongFunction<Future<LeaseInfo>> grant, LongSupplier nanos, LongUnaryOperator slackMillis) {
    this.grant = grant;
    this.nanos = nanos;
    this.slackMillis = slackMillis;
  }

  /**
   * Makes a write with the ID of a lease that lasts at least the given time. If that lease is gone,
   * because it was dropped, revoked or lost in a restore, the write is repeated with another one.
   *
   * @param bytes the size of the value to write
   */
  public <T> Future<T> write(long ttlMillis, int bytes, Function<String, Future<T>> write) {
    return attempt(ttlMillis, bytes, write, grants, false);
  }

  /** Ends with the first retry whose lease was granted after the write began. */
  private <T> Future<T> attempt(
      long ttlMillis,
      int bytes,
      Function<String, Future<T>> write,
      long grantsBefore,
      boolean isRetry) {
    Shared lease = covering(ttlMillis, bytes >= LARGE_BYTES);
    return lease
        .id
        .recover(failure -> Future.failedFuture(ClientErrors.beforeSending(failure, "")))
        .compose(write)
        .recover(
            failure -> {
              if (!ClientErrors.isLeaseNotFound(failure)) {
                return Future.failedFuture(failure);
              }
              byEnd.values().remove(lease);
              return isRetry && lease.number > grantsBefore
                  ? Future.failedFuture(failure)
                  : attempt(ttlMillis, bytes, write, grantsBefore, true);
            });
  }

  private Shared covering(long ttlMillis, boolean isLarge) {
    long now = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    long slack = slackMillis.applyAsLong(ttlMillis);
    byEnd.headMap(now).clear();
    Long end = byEnd.ceilingKey(now + ttlMillis);
    if (end == null
        || end > now + ttlMillis + 2 * slack
        || byEnd.get(end).id.failed()
        || (isLarge && now - byEnd.get(end).grantedMillis > LARGE_REUSE_MILLIS)) {
      long seconds = (ttlMillis + slack + 999) / 1_000;
      end = now + seconds * 1_000;
      if (byEnd.size() == LEASES_MAX) {
        byEnd.clear(); // Most of them are too old to be shared again.
      }
      byEnd.put(end, new Shared(grant.apply(seconds).map(LeaseInfo::id), ++grants, now));
    }
    Shared lease = byEnd.get(end);
    if (++lease.puts == PUTS_MAX) {
      byEnd.remove(end);
    }
    return lease;
  }
}
