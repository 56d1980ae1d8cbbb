package io.balsa.jdk;

import java.time.Instant;

/** One run of a {@link Job}. */
public class JobRun extends Scope {
  private final Instant periodStart;

  /** Must be called on the loop. */
  JobRun(Loop loop, io.balsa.client.JobRun run) {
    super(loop, run);
    this.periodStart = Instant.ofEpochMilli(run.periodStartMillis());
  }

  /**
   * Returns the start of the run's period. It is the same if the run is repeated, so it suits as an
   * idempotency key.
   */
  public Instant periodStart() {
    return periodStart;
  }
}
