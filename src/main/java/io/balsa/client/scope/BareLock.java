package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Leadership;
import io.balsa.client.core.ClientContext;
import io.balsa.client.lock.Locks;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/**
 * A lock, permit or leadership that the application releases itself, as after {@code lock} or
 * {@code campaign}. Balsa cannot see the holder's work, so the holder counts as running until the
 * release.
 *
 * <p>A shutdown notifies the holder, and waits one TTL for the release. After that, the lease is no
 * longer renewed, and the lock expires as after a crash. This class is thread-safe.
 */
public final class BareLock extends CancellableLock implements Leadership {
  private static final long THREAD_CHECK_MILLIS = 100;

  private final ScopedCall call;

  private BareLock(ClientContext clientContext, ScopedCall call, BalsaLock lock) {
    super(clientContext, lock);
    this.call = call;
  }

  /** Implements {@link Scopes#hold} for a call that has begun. Must be called on the scheduler. */
  static Future<BalsaLock> acquire(
      ClientContext clientContext,
      ScopedCall call,
      Future<?> stop,
      Function<Future<?>, Future<BalsaLock>> acquire) {
    Promise<Void> over = Promise.promise();
    stop.onComplete(none -> over.tryComplete());
    call.cancelled().onComplete(none -> over.tryComplete());
    Future<BalsaLock> granted =
        call.cancellation() == null
            ? acquire.apply(over.future())
            : Future.failedFuture(call.cancellation());
    return granted.transform(
        outcome -> {
          if (outcome.succeeded()) {
            return new BareLock(clientContext, call, outcome.result()).begin();
          }
          call.end();
          return Future.failedFuture(call.explain(outcome.cause()));
        });
  }

  private Future<BalsaLock> begin() {
    lock.ended().onComplete(none -> call.end());
    if (!call.beginHold(Locks.ttlMillis(lock))) {
      return unlock().transform(none -> Future.failedFuture(call.cancellation()));
    }
    call.cancelled().onSuccess(this::close);
    call.abandoned().onSuccess(none -> Locks.letExpire(lock, call.cancellation()));
    return Future.succeededFuture(this);
  }

  private void close(BalsaException why) {
    cancel(why);
    if (call.isHolderWaitingForClose()) {
      unlock();
    } else {
      releaseOnceThreadEnds();
    }
  }

  private void releaseOnceThreadEnds() {
    Thread holder = call.holder();
    if (holder == null || !call.isAtWork()) {
      return;
    }
    if (holder.isAlive()) {
      clientContext.scheduler().after(THREAD_CHECK_MILLIS, this::releaseOnceThreadEnds);
    } else {
      unlock();
    }
  }

  /** Returns the call through which a shutdown notifies the holder. */
  public ScopedCall call() {
    return call;
  }

  /** Completes like {@link #ended}, except that a shutdown's notice does not fail it. */
  public Future<Void> releasedOrLost() {
    return lock.ended();
  }

  @Override
  public Future<Void> unlock() {
    return clientContext.release(
        () -> {
          Future<Void> released = lock.unlock();
          // A closing client need not wait for the release: it revokes the lease anyway, and there
          // may be no quorum.
          call.endWork();
          return released;
        });
  }

  @Override
  public Future<Void> resign() {
    return unlock();
  }

  @Override
  public Future<Void> proclaim(Buffer value) {
    return ((Leadership) lock).proclaim(value);
  }
}
