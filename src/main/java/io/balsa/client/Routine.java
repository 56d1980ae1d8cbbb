package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A handle for stopping the background work that {@link Election#whileLeading}, {@link
 * Partitions#whileOwning} or {@link Job#schedule} has started. The client runs that work
 * repeatedly, and keeps trying through outages, until the routine is closed. The runs never overlap
 * in this client, except those of different partitions.
 *
 * <p>The routine is also closed when its client is closed, or when the verticle that started it is
 * undeployed. Both wait for a run in progress.
 */
@VertxGen
public interface Routine {
  /**
   * Stops the routine, and cancels a run in progress; see {@code Scope.cancelled()}. The future
   * succeeds when that run has ended and its lock or leadership is released. If that takes more
   * than 30 s, the future fails as {@code timeout}, and the run keeps its lock or leadership until
   * it ends. All closes during one shutdown share those 30 s.
   *
   * <p>This method is idempotent. If the work's function itself calls it, it does not wait. That
   * run is cancelled too, but its success counts unless it has noticed the cancellation.
   */
  Future<Void> close();
}
