package io.balsa.client.lock;

import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * Holds the parameters of one request to acquire a lock, a semaphore permit or the leadership of an
 * election. The request joins the lock's queue by creating a key that is attached to a lease.
 *
 * @param prefix the common prefix of all keys in the lock's queue; ends with a slash
 * @param limit how many holders may share the lock: 1 if it is exclusive, the number of permits for
 *     a semaphore, or {@link HolderLimit#READERS} for any number of readers
 * @param value the value to store in the request's key
 * @param leases supplies the lease to which the request's key is attached. One request can take
 *     over another's key only if their suppliers are equal
 * @param waitMillis the maximum time to wait for the lock; 0 for no limit
 * @param stop a future that ends the wait early. Once it completes, the request can still take a
 *     free lock, but is refused if it would have to wait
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
