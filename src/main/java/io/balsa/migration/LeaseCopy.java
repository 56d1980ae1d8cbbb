package io.balsa.migration;

import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Copies leases from one store to another, with the same ids and times, and renews a copy when it
 * would end before its original. One thread.
 */
final class LeaseCopy {
  private static final int CHECKS_PER_TTL = 3;
  // A copy ends later than its original, which may be renewed at the last moment.
  private static final long LEAD_SECONDS = 5;
  private static final long LEAD_SECONDS_MIN = 3; // Less by what rounding takes.

  private static final class Copy {
    private final long ttlSeconds;
    private long leftSeconds; // As of knownNanos.
    private long knownNanos;
    private long checkNanos;

    Copy(long ttlSeconds, long leftSeconds) {
      this.ttlSeconds = ttlSeconds;
      has(leftSeconds);
    }

    void has(long seconds) {
      leftSeconds = seconds;
      knownNanos = System.nanoTime();
      planCheck();
    }

    void planCheck() {
      checkNanos = System.nanoTime() + leftNanos() / CHECKS_PER_TTL;
    }

    long leftNanos() {
      return TimeUnit.SECONDS.toNanos(leftSeconds) - (System.nanoTime() - knownNanos);
    }

    boolean endsTooEarly(long originalSeconds) {
      long neededSeconds = Math.min(ttlSeconds, originalSeconds + LEAD_SECONDS_MIN);
      return leftNanos() < TimeUnit.SECONDS.toNanos(neededSeconds);
    }
  }

  private final EtcdStore from;
  private final EtcdStore to;
  private final Map<Long, Copy> copies = new HashMap<>();
  private boolean hasLostCopy;

  LeaseCopy(EtcdStore from, EtcdStore to) {
    this.from = from;
    this.to = to;
  }

  /** Creates the lease in the other store if it is not there; false if the original has ended. */
  boolean copy(long lease) throws MigrationException {
    if (lease == 0 || copies.containsKey(lease)) {
      return true;
    }
    LeaseTimeToLiveResponse original = from.timeToLive(lease);
    if (original.getTTL() < 0) {
      return false;
    }
    long ttlSeconds = original.getGrantedTTL();
    Copy copy = new Copy(ttlSeconds, Math.min(ttlSeconds, original.getTTL() + LEAD_SECONDS));
    try {
      to.grant(lease, ttlSeconds, copy.leftSeconds);
    } catch (MigrationException e) {
      if (!e.is(EtcdStore.FAILED_PRECONDITION)) { // It exists.
        throw e;
      }
      copy.has(to.timeToLive(lease).getTTL());
      if (copy.endsTooEarly(original.getTTL()) && to.keepAlive(lease)) {
        copy.has(ttlSeconds);
      }
    }
    copies.put(lease, copy);
    return true;
  }

  /** The number of copied leases that have not ended. */
  int count() {
    return copies.size();
  }

  /** Whether a copy has expired before its original, and taken its keys along. */
  boolean hasLostCopy() {
    return hasLostCopy;
  }

  /** The keys of the expired copies are being written again. */
  void clearLostCopy() {
    hasLostCopy = false;
  }

  /** Some copy has expired: makes all due, so that the next renewal finds it. */
  void findLostCopy() {
    copies.values().forEach(copy -> copy.has(0));
    hasLostCopy = true;
  }

  /** Renews the copies that are due. Call this about every second. */
  void renew() throws MigrationException {
    renew(true);
  }

  /** The same while a store is away: the originals are taken to be renewed. */
  void renewUnchecked() {
    try {
      renew(false);
    } catch (MigrationException e) {
      // The copies stay due.
    }
  }

  private void renew(boolean asksOriginals) throws MigrationException {
    long now = System.nanoTime();
    for (Iterator<Map.Entry<Long, Copy>> it = copies.entrySet().iterator(); it.hasNext(); ) {
      Map.Entry<Long, Copy> entry = it.next();
      Copy copy = entry.getValue();
      if (now - copy.checkNanos < 0) {
        continue;
      }
      long originalSeconds =
          asksOriginals ? from.timeToLive(entry.getKey()).getTTL() : copy.ttlSeconds;
      if (originalSeconds < 0) {
        it.remove(); // Its copy expires.
      } else if (!copy.endsTooEarly(originalSeconds)) {
        copy.planCheck();
      } else if (to.keepAlive(entry.getKey())) {
        copy.has(copy.ttlSeconds);
      } else {
        it.remove();
        hasLostCopy = true;
      }
    }
  }
}
