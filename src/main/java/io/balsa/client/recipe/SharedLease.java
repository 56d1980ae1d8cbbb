package io.balsa.client.recipe;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The lease of a client's locks and leaderships with one time to live. It is revoked when it has
 * been without keys for a while, or at once if it is retired. Confined to the client context.
 */
final class SharedLease {
  /** With authentication, a member checks each put against all keys of its lease. */
  static final int KEYS_MAX = 128;

  private static final long IDLE_MILLIS = 10_000;
  private static final long NO_TIMER = -1;

  private final ClientContext clientContext;
  private final Future<KeptLease> granted;
  private final Consumer<SharedLease> retired;
  private final Set<QueueKey> keys = new LinkedHashSet<>();
  private long lastNumber;
  private long idleTimer = NO_TIMER;
  private boolean isRetired;

  /**
   * Shares a lease that may not be granted yet.
   *
   * @param retired called once, when it takes no more keys
   */
  SharedLease(
      ClientContext clientContext, Future<KeptLease> granted, Consumer<SharedLease> retired) {
    this.clientContext = clientContext;
    this.granted = granted;
    this.retired = retired;
    granted.onSuccess(lease -> endIfIdle()).compose(KeptLease::ended).onComplete(this::ended);
  }

  Future<KeptLease> granted() {
    return granted;
  }

  /** Whether another key may join: the lease has room, and its renewals are not overdue. */
  boolean takesKeys() {
    return !isRetired
        && keys.size() < KEYS_MAX
        && (!granted.succeeded() || granted.result().isFresh());
  }

  /** A number that is unique for this lease, from 1 on. */
  long nextNumber() {
    return ++lastNumber;
  }

  void join(QueueKey key) {
    cancelIdleTimer();
    keys.add(key);
  }

  void leave(QueueKey key) {
    if (keys.remove(key)) {
      endIfIdle();
    }
  }

  /** Takes no more keys, and revokes the lease when the last one has left. */
  void retire() {
    if (!isRetired) {
      isRetired = true;
      retired.accept(this);
      endIfIdle();
    }
  }

  private void endIfIdle() {
    cancelIdleTimer();
    if (!keys.isEmpty() || !granted.succeeded() || granted.result().isOver()) {
      return;
    }
    if (isRetired) {
      granted.result().end();
    } else {
      idleTimer = clientContext.after(IDLE_MILLIS, this::retire);
    }
  }

  private void cancelIdleTimer() {
    if (idleTimer != NO_TIMER) {
      clientContext.cancel(idleTimer);
      idleTimer = NO_TIMER;
    }
  }

  private void ended(AsyncResult<Void> how) {
    retire();
    List.copyOf(keys).forEach(key -> key.leaseEnded(how));
  }
}
