package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;

/** One run of a {@link Job}. */
@VertxGen
public interface JobRun extends Scope {
  /**
   * Returns the start of the run's period, in milliseconds since the epoch. It is the same if the
   * run is repeated, so it suits as an idempotency key.
   */
  long periodStartMillis();
}
