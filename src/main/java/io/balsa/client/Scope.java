package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * The handle that application work receives while it runs under a distributed lock or as the leader
 * of an election. It lets the work guard its writes, and signals when the work should stop. The
 * client releases the lock or leadership when the work has ended.
 *
 * <p>Work should check {@link #isCancelled} between its steps, and let the current step finish. If
 * a timeout or a cancellation ends the work, the release waits up to 30 s for the ordered {@code
 * executeBlocking} steps of the work's context. Balsa cannot see a step on any other thread, such
 * as one of RxJava's {@code Schedulers.io()}.
 *
 * <p>A process that pauses, for example for garbage collection, may learn too late that it has lost
 * the lock. To guard a write to Balsa, add the condition {@link #held} to its transaction. To guard
 * a write to another system, have that system check the {@link #fencingToken}, a number that grows
 * with each new holder. {@link BalsaLock} has the details.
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

  /**
   * Returns whether the work should stop; see {@link #cancelled}. Sends no request, and is true as
   * soon as the lease is overdue by this process's clock.
   */
  boolean isCancelled();
}
