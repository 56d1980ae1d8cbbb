package io.balsa.client.lock;

import io.balsa.client.BalsaLock;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * A lease that carries locks as well as its owner's keys, so that all of them go in one revision.
 *
 * <p>Unlike a {@link Lease}, it is not given up when renewals fail: it ends only when the cluster
 * says so, or was restored. That suits an owner who cannot tell the holders of its locks to stop.
 * They keep their locks through an election or a short restart, for which a new leader allows a
 * grace period. Any thread.
 */
public final class StandingLease {
  private final Locks locks;
  private final ClientContext clientContext;
  private final KeptLease lease;
  private final Supplier<SharedLease> leaseForLocks;

  /** On the client's scheduler. */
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

  /** Whether more than half of its time to live is left, as it is while renewals succeed. */
  public boolean isFresh() {
    return lease.isFresh();
  }

  /** Whether more than this share of its time to live is left. */
  public boolean hasLeft(double share) {
    return lease.hasLeft(share);
  }

  /** Whether it has ended, or may have. */
  public boolean isOverdue() {
    return lease.isOver() || lease.isOverdue();
  }

  /**
   * Succeeds after {@link #revoke}; fails when the cluster says that it is gone, or was restored.
   */
  public Future<Void> ended() {
    return lease.ended();
  }

  public Future<Void> revoke() {
    return lease.revoke();
  }

  /**
   * Waits for a lock. When it is granted, the lease {@link #isFresh}.
   *
   * @param prefix of the keys of the lock's holder and waiters; ends with a slash
   * @param waitMillis as {@link LockOptions#setWaitMillis}
   * @param stop once it completes, the request is refused instead of waiting behind another key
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
