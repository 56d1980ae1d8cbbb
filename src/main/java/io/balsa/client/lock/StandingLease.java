package io.balsa.client.lock;

import io.balsa.client.BalsaLock;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * A lease that the client does not give up during an outage, so that the locks attached to it stay
 * held.
 *
 * <p>The client treats an ordinary {@link Lease} as lost when its renewals fail, and tells the lock
 * holders to stop. This lease is for code that has no way to stop its lock holders. It counts as
 * lost only when the cluster reports it gone, or the cluster was restored from a backup. It
 * survives a leader election or an outage, because a new leader gives leases a grace period.
 *
 * <p>Other keys can be attached to the lease too. When it ends, those keys and the locks all
 * disappear in one revision. This class is thread-safe.
 */
public final class StandingLease {
  private final Locks locks;
  private final ClientContext clientContext;
  private final KeptLease lease;
  private final Supplier<SharedLease> leaseForLocks;

  /** Wraps a granted lease. Must be called on the client's scheduler. */
  StandingLease(Locks locks, Channel channel, KeptLease lease) {
    this.locks = locks;
    this.clientContext = channel.context();
    this.lease = lease;
    SharedLease borrowed = SharedLease.borrowed(channel, lease);
    leaseForLocks = () -> borrowed;
  }

  public String id() {
    return lease.id();
  }

  /** Returns whether more than half of the TTL is left, which is true while renewals succeed. */
  public boolean isFresh() {
    return lease.isFresh();
  }

  /** Returns whether more than the given fraction of the TTL is left. */
  public boolean hasLeft(double share) {
    return lease.hasLeft(share);
  }

  /** Returns whether the lease has ended, or may have expired. */
  public boolean isOverdue() {
    return lease.isOver() || lease.isOverdue();
  }

  /**
   * Succeeds after {@link #revoke}. Fails when the cluster reports the lease gone, or was restored
   * from a backup.
   */
  public Future<Void> ended() {
    return lease.ended();
  }

  public Future<Void> revoke() {
    return lease.revoke();
  }

  /**
   * Waits for a lock. When the lock is granted, {@link #isFresh} is true.
   *
   * @param prefix the common prefix of the keys of the lock's holder and waiters; ends with a slash
   * @param waitMillis how long to wait; see {@link LockOptions#setWaitMillis}
   * @param stop once this future completes, the request is refused instead of waiting behind
   *     another key
   */
  public Future<BalsaLock> lock(String prefix, long waitMillis, Future<?> stop) {
    return clientContext.call(
        () ->
            locks
                .holder(null)
                .map(
                    holder ->
                        new LockRequest(
                            LockRequest.Kind.LOCK,
                            prefix,
                            HolderLimit.EXCLUSIVE,
                            holder,
                            leaseForLocks,
                            waitMillis,
                            stop))
                .compose(locks::acquire)
                .compose(
                    lock -> refresh().onFailure(failure -> lock.unlock()).<BalsaLock>map(lock)));
  }

  private Future<Void> refresh() {
    if (lease.isOver()) {
      return Future.failedFuture(ClientErrors.lockLost());
    }
    return lease.isFresh() ? Future.succeededFuture() : lease.confirm().compose(none -> refresh());
  }
}
