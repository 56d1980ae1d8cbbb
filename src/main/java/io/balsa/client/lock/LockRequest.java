package io.balsa.client.lock;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * A request for a lock, a permit or a leadership.
 *
 * @param prefix of the keys of the lock's holder and waiters; ends with a slash
 * @param limit how many may hold it beside each other, see {@link HolderLimit}
 * @param value of the key
 * @param leases gives the lease of a new key; equal for requests that can use each other's
 * @param waitMillis as {@link io.balsa.client.LockOptions#setWaitMillis}
 * @param stop once it completes, the request is refused instead of waiting behind another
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

  /** Whether either can take over the other's key. Observers must not see another's candidate. */
  boolean isCompatibleWith(LockRequest other) {
    return limit == other.limit
        && leases.equals(other.leases)
        && (kind != Kind.LEADERSHIP || value.equals(other.value));
  }
}
