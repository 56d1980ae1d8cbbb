package io.balsa.client;

import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;

/** One run of a {@link Job}. */
@VertxGen
public interface JobRun extends Scope {
  /**
   * Returns the start of the run's period, in milliseconds since the epoch. It is the same if the
   * run is repeated, so it suits as an idempotency key.
   */
  long periodStartMillis();

  /**
   * Returns the start of the last period that was done before this run, or null if none was. The
   * periods between the two were missed, and the work may catch up on them.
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
