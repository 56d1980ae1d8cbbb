package io.balsa.client.scope;

import io.balsa.client.Routine;
import io.vertx.core.Future;

/**
 * Every {@link Routine} that Balsa creates. The JDK API uses the further methods to suspend a
 * routine. They may be called from any thread.
 */
public interface ClientRoutine extends Routine {
  /** Succeeds once the routine is stopped and its last run has ended. */
  Future<Void> ended();

  /**
   * Stops the routine, and succeeds when its work has ended or the wait has timed out. Unlike
   * {@link #close}, it does not wait for the cluster to confirm the release.
   */
  Future<Void> stopWork();

  /**
   * Works like {@link #stopWork} for a run that stops its own routine. That run is neither
   * cancelled nor awaited.
   *
   * @param worker the thread of that run
   */
  Future<Void> stopOtherWork(Thread worker);
}
