package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.Leadership;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Expiring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.UnaryOperator;

/**
 * The Vert.x API's view of an {@link Acquisition}: the lock, permit or leadership that the
 * application gets. To the holder, a cancellation looks like the loss of the lock, although the
 * lock stays held.
 *
 * <p>The client does not refer to this object, so that it can notice when the application has
 * dropped it. This class is thread-safe.
 */
final class LockHandle implements BalsaLock, Leadership, Expiring {
  private final ClientContext clientContext;
  private final Acquisition acquisition;
  private final Future<Void> ended;

  /**
   * Must be called on the client's scheduler.
   *
   * @param asFailure turns a cancellation into the failure of {@link #ended}
   */
  LockHandle(
      ClientContext clientContext,
      Acquisition acquisition,
      UnaryOperator<BalsaException> asFailure) {
    Promise<Void> end = Promise.promise();
    acquisition.lock().keyEnded().onComplete(end::tryComplete, end::tryFail);
    acquisition.cancelled().onSuccess(why -> end.tryFail(asFailure.apply(why)));
    this.clientContext = clientContext;
    this.acquisition = acquisition;
    this.ended = end.future();
  }

  @Override
  public Future<Void> ended() {
    acquisition.listen();
    return clientContext.toCaller(ended);
  }

  @Override
  public boolean isCancelled() {
    return !acquisition.poll();
  }

  @Override
  public String key() {
    return acquisition.lock().key();
  }

  @Override
  public long fencingToken() {
    return acquisition.lock().fencingToken();
  }

  @Override
  public Condition held() {
    return acquisition.lock().held();
  }

  @Override
  public Future<Void> downgrade() {
    return acquisition.lock().downgrade();
  }

  @Override
  public Future<Void> proclaim(Buffer value) {
    return acquisition.lock().proclaim(value);
  }

  @Override
  public Future<Void> unlock() {
    // The lambda keeps this object reachable, so that a queued release is not taken for a leak.
    return clientContext.release(() -> acquisition.unlock());
  }

  @Override
  public Future<Void> resign() {
    return unlock();
  }

  @Override
  public long remainingMillis() {
    return acquisition.lock().remainingMillis();
  }

  @Override
  public BalsaException expiry() {
    return acquisition.lock().expiry();
  }
}
