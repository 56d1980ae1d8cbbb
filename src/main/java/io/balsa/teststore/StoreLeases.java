package io.balsa.teststore;

import io.balsa.client.LeaseInfo;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.engine.ReplicaOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Ends the instances' leases by the store's clock. The member grants each lease for longer than any
 * test runs, the instance sees the TTL that it has asked for, and this class revokes the lease when
 * that TTL is over. The TTL does not run while an instance renews the lease, so no renewal has to
 * be replayed.
 */
final class StoreLeases {
  private static final long MEMBER_TTL_SECONDS = TimeUnit.DAYS.toSeconds(365);

  private final class Lease {
    private final String id;
    private final long ttlSeconds;
    private final boolean isForExpiringKeys;
    private Instance holder; // Null unless a fault of that instance ends the lease.
    private Long endMillis; // Null while the holder renews the lease.
    private Scheduler.Pending expiry = Scheduler.Pending.NONE;

    Lease(String id, long ttlSeconds, boolean isForExpiringKeys) {
      this.isForExpiringKeys = isForExpiringKeys;
      this.id = id;
      this.ttlSeconds = ttlSeconds;
    }

    void expireAfter(long seconds) {
      long millis = TimeUnit.SECONDS.toMillis(seconds);
      endMillis = expiries.clock().millis() + millis;
      expiry.cancel();
      expiry = expiries.after(millis, this::revoke);
    }

    /** Only a member that has stopped can fail this, and the wait that follows reports that. */
    private void revoke() {
      leases.remove(id);
      activity.track("the expiry of lease " + id, () -> member.send(LinkCalls.revokeLease(id)));
    }

    long overdueSeconds() {
      return endMillis == null
          ? 0
          : Math.max(0, TimeUnit.MILLISECONDS.toSeconds(expiries.clock().millis() - endMillis));
    }

    LeaseInfo info() {
      long remaining =
          endMillis == null
              ? ttlSeconds
              : TimeUnit.MILLISECONDS.toSeconds(endMillis - expiries.clock().millis());
      return new LeaseInfo(id, ttlSeconds, Math.max(0, remaining));
    }
  }

  private final Link member;
  private final Activity activity;
  private final Timers expiries;
  private final long ttlSecondsMin;
  private final Map<String, Lease> leases = new LinkedHashMap<>();

  StoreLeases(Link member, Activity activity, ManualClock clock, long ttlSecondsMin) {
    this.member = member;
    this.activity = activity;
    this.expiries = new Timers(clock);
    this.ttlSecondsMin = ttlSecondsMin;
  }

  /** Returns the timers that revoke the leases. */
  Timers expiries() {
    return expiries;
  }

  /** Sends any call to the member, and translates the times of leases. */
  @SuppressWarnings("unchecked") // The result of a call for a lease is a LeaseStatus.
  <T> Future<T> send(LinkCall<T> call) {
    if (call.local() == null) { // Administration sees the member's own times.
      return member.send(call);
    }
    return switch (call.kind()) {
      case LEASE_GRANT -> (Future<T>) grant(call.remote().document().get());
      case LEASE_GET, LEASE_KEEP_ALIVE ->
          member.send(call).map(status -> (T) inStoreTime((LeaseStatus) status));
      case LEASE_REVOKE ->
          member.send(call).andThen(_ -> forget(call.remote().document().get().getString("id")));
      default -> member.send(call);
    };
  }

  private Future<LeaseStatus> grant(JsonObject request) {
    long asked = request.getLong("ttlSeconds");
    long seconds = asked < 1 ? asked : Math.max(asked, MEMBER_TTL_SECONDS); // The member refuses.
    Long emptySeconds = request.getLong("emptySeconds");
    return member
        .send(
            emptySeconds == null
                ? LinkCalls.grantLease(seconds)
                : LinkCalls.grantLease(seconds, emptySeconds))
        .map(
            granted -> {
              Lease lease =
                  new Lease(
                      granted.info().id(), Math.max(asked, ttlSecondsMin), emptySeconds != null);
              leases.put(lease.id, lease);
              lease.expireAfter(lease.ttlSeconds);
              return inStoreTime(granted);
            });
  }

  private LeaseStatus inStoreTime(LeaseStatus status) {
    Lease lease = leases.get(status.info().id());
    return lease == null
        ? status
        : new LeaseStatus(lease.info(), status.clusterId(), status.keys());
  }

  private void forget(String id) {
    Lease lease = leases.remove(id);
    if (lease != null) {
      lease.expiry.cancel();
    }
  }

  /** Stops a lease's TTL, because an instance renews the lease. */
  void kept(String id, Instance holder) {
    Lease lease = leases.get(id);
    if (lease != null && holder.isRunning()) {
      lease.holder = holder;
      lease.endMillis = null;
      lease.expiry.cancel();
    }
  }

  /**
   * Starts a lease's TTL, because its renewals have ended.
   *
   * @param isLost false if the application has let go of the lease, which then outlasts a crash
   */
  void givenUp(String id, boolean isLost) {
    Lease lease = leases.get(id);
    if (lease != null && lease.endMillis == null) {
      lease.holder = isLost ? lease.holder : null;
      lease.expireAfter(lease.ttlSeconds);
    }
  }

  /**
   * Gives the leases that nobody renews a new leader's grace. Those of a crashed or paused instance
   * end as its fault has promised.
   */
  void grantGrace() {
    for (Lease lease : leases.values()) {
      long overdue = lease.isForExpiringKeys ? lease.overdueSeconds() : 0;
      long seconds =
          Math.min(lease.ttlSeconds - overdue, ReplicaOptions.leaseGraceSeconds(ttlSecondsMin));
      if (lease.holder == null && lease.info().remainingSeconds() < seconds) {
        lease.expireAfter(seconds);
      }
    }
  }

  /** Makes an instance's leases due now. Returns the longest of their TTLs in milliseconds. */
  long endAllOf(Instance holder) {
    List<Lease> held =
        leases.values().stream().filter(lease -> holder.equals(lease.holder)).toList();
    held.forEach(lease -> lease.expireAfter(0));
    return TimeUnit.SECONDS.toMillis(
        held.stream().mapToLong(lease -> lease.ttlSeconds).max().orElse(0));
  }
}
