package io.balsa.client.lock;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * A request for a lock or a leadership.
 *
 * @param prefix of the keys of the lock's holder and waiters; ends with a slash
 * @param limit how many may hold it beside each other, see {@link HolderLimit}
 * @param value of the key
 * @param waitMillis as {@link io.balsa.client.LockOptions#setWaitMillis}
 * @param stop once it completes, the request is refused instead of waiting behind another
 */
record LockRequest(String prefix, int limit, Buffer value, long waitMillis, Future<?> stop) {
  boolean isShared() {
    return limit > HolderLimit.EXCLUSIVE;
  }
}
