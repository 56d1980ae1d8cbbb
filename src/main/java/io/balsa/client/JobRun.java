package io.balsa.client;

import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;

/**
 * Tells the work of a {@link Job} which period it is running for, and which attempt this is. As a
 * {@link Scope}, it also provides the fencing token of the job's lock and signals when the work
 * should stop.
 */
@VertxGen
public interface JobRun extends Scope {
  /**
   * Returns the start of the run's period, in milliseconds since the epoch. The value stays the
   * same when the run is repeated, so it can serve as an idempotency key.
   */
  long periodStartMillis();

  /**
   * Returns the start of the last period that was done before this run, or null if none was. Any
   * periods between that period and the current period were missed, and the work may catch up on
   * them.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default @Nullable Long lastDoneMillis() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement lastDoneMillis()");
  }

  /**
   * Returns the number of this attempt in its period, from 1.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default int attempt() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement attempt()");
  }
}
