package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * Gives running work access to the lock or leadership that protects it, and signals when the work
 * should stop. The client releases the lock or leadership when the work has ended.
 *
 * <p>A process that pauses, for example for garbage collection, may learn too late that it has lost
 * the lock. Guard the work's writes with {@link #held} or the {@link #fencingToken}; see {@link
 * BalsaLock}.
 */
@VertxGen
public interface Scope {
  /** Returns the fencing token, which is larger for each later holder. */
  long fencingToken();

  /** Returns a transaction condition that is true as long as the leadership or lock is held. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Condition held();

  /**
   * Returns a future that succeeds when the work should stop. That is the case if the lock or
   * leadership may have been lost, if a job has exceeded its timeout, if the {@link Routine} or
   * client is being closed, or if the verticle is being undeployed. The future also succeeds once
   * the work has ended, and never fails.
   */
  Future<Void> cancelled();

  /** Returns whether {@link #cancelled} has succeeded. Sends no request. */
  boolean isCancelled();
}
