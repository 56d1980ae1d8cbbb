package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * The leadership or lock under which work runs. The client releases it when the work has ended.
 *
 * <p>A paused process learns of a loss too late, so guard what the work changes with {@link #held}
 * or the {@link #fencingToken}; see {@link BalsaLock}.
 */
@VertxGen
public interface Scope {
  /** Returns the fencing token, which is larger for each later holder. */
  long fencingToken();

  /** Returns a transaction condition that is true as long as the leadership or lock is held. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Condition held();

  /**
   * Returns a future that succeeds when the work should stop: the hold is lost or may be, or its
   * {@link Routine} or client is being closed, or its verticle undeployed. It also succeeds once
   * the work has ended, and never fails.
   */
  Future<Void> cancelled();

  /** Returns whether {@link #cancelled} has succeeded. Sends no request. */
  boolean isCancelled();
}
