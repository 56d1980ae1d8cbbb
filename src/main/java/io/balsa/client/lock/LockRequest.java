package io.balsa.client.lock;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * Holds the parameters of one request to acquire a lock, a semaphore permit or the leadership of an
 * election.
 *
 * @param prefix the common prefix of the keys of the lock's holders and waiters; ends with a slash
 * @param limit how many holders may share the lock; see {@link HolderLimit}
 * @param value the value to store in the request's key
 * @param leases supplies the lease for a new key. Requests with equal suppliers can use each
 *     other's leases
 * @param waitMillis how long to wait; see {@link io.balsa.client.LockOptions#setWaitMillis}
 * @param stop once this future completes, the request is refused instead of waiting behind another
 *     request
 */
record LockRequest(
    Kind kind,
    String prefix,
    int limit,
    Buffer value,
    Supplier<SharedLease> leases,
    long waitMillis,
    Future<?> stop) {
  enum Kind {
    LOCK,
    PERMIT,
    LEADERSHIP
  }

  boolean isShared() {
    return limit > HolderLimit.EXCLUSIVE;
  }

  /**
   * Returns whether either request can take over the other's key. Election candidates also need
   * equal values, so that observers never see the wrong candidate as leader.
   */
  boolean isCompatibleWith(LockRequest other) {
    return limit == other.limit
        && leases.equals(other.leases)
        && (kind != Kind.LEADERSHIP || value.equals(other.value));
  }
}
