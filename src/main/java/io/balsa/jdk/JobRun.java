package io.balsa.jdk;

import io.balsa.client.scope.JobExecution;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells the work of a {@link Job} which period it is running for, and which attempt this is. As a
 * {@link Scope}, it also provides the fencing token of the job's lock and signals when the work
 * should stop.
 */
public class JobRun extends Scope {
  private final Instant periodStart;
  private final Long lastDoneMillis;
  private final int attempt;

  /** Must be called on the loop. */
  JobRun(Loop loop, JobExecution run) {
    super(loop, run);
    this.periodStart = Instant.ofEpochMilli(run.periodStartMillis());
    this.lastDoneMillis = run.lastDoneMillis();
    this.attempt = run.attempt();
  }

  /**
   * Returns the start of the run's period. The value stays the same when the run is repeated, so it
   * can serve as an idempotency key.
   */
  public Instant periodStart() {
    return periodStart;
  }

  /**
   * Returns the start of the last period that was done before this run. Any periods between that
   * period and the current period were missed, and the work may catch up on them.
   */
  public Optional<Instant> lastDone() {
    return Optional.ofNullable(lastDoneMillis).map(Instant::ofEpochMilli);
  }

  /** Returns the number of this attempt in its period, from 1. */
  public int attempt() {
    return attempt;
  }
}
