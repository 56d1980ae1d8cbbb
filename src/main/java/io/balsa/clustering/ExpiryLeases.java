package io.balsa.clustering;

import io.balsa.client.LeaseInfo;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The leases that delete expired entries of maps. Nobody renews them, so they outlive the node.
 * Entries that expire at about the same time share one. Confined to the {@link PrivateLoop}.
 */
final class ExpiryLeases {
  // With authentication, a member checks each put against all keys of its lease.
  private static final int PUTS_MAX = 1_024;
  private static final long SLACK_MILLIS_MIN = 2_000;
  private static final int SLACK_SHARE = 10;

  private static final class Shared {
    private final Future<String> id;
    private int puts;

    Shared(Future<String> id) {
      this.id = id;
    }
  }

  private final InternalClient client;
  // By the earliest time at which each can end, in milliseconds of the monotonic clock.
  private final TreeMap<Long, Shared> byEnd = new TreeMap<>();

  ExpiryLeases(InternalClient client) {
    this.client = client;
  }

  /** The id of a lease that ends no sooner than this, and at most a fifth or 4 s later. */
  Future<String> covering(long ttlMillis) {
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    long slack = Math.max(SLACK_MILLIS_MIN, ttlMillis / SLACK_SHARE);
    byEnd.headMap(now).clear();
    Long end = byEnd.ceilingKey(now + ttlMillis);
    if (end == null || end > now + ttlMillis + 2 * slack || byEnd.get(end).id.failed()) {
      byEnd.values().removeIf(lease -> lease.id.failed());
      long seconds = (ttlMillis + slack + 999) / 1_000;
      end = now + seconds * 1_000;
      byEnd.put(end, new Shared(client.expiringLease(seconds).map(LeaseInfo::id)));
    }
    Shared lease = byEnd.get(end);
    if (++lease.puts == PUTS_MAX) {
      byEnd.remove(end);
    }
    return lease.id.recover(failure -> Future.failedFuture(ClusterErrors.asRefused(failure)));
  }

  /** The cluster has said that this lease is gone. */
  void forget(String id) {
    byEnd.values().removeIf(lease -> id.equals(lease.id.result()));
  }
}
