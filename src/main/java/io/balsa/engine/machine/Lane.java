package io.balsa.engine.machine;

import io.balsa.data.Text;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread for the application's code, as the replica sees it: one run at a time, for how long. */
public final class Lane {
  private static final Logger LOG = LoggerFactory.getLogger(Lane.class);
  private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private MachineRun taken; // Null before the first.
  private long takenNanos;
  private long logAfterNanos; // Since it was taken.

  /** Takes a run, which may be null; returns null unless it is ready and the thread is free. */
  public MachineRun take(MachineRun run, long nowNanos) {
    if (run == null || !run.isReady() || isBusy()) {
      return null;
    }
    run.take();
    taken = run;
    takenNanos = nowNanos;
    logAfterNanos = OVERDUE_NANOS;
    return run;
  }

  public boolean isBusy() {
    return taken != null && taken.isRunning();
  }

  /** Empty, or which run has taken far too long, and the way out. */
  public Optional<String> overdue(long nowNanos) {
    long nanos = nowNanos - takenNanos;
    if (!isBusy() || nanos < OVERDUE_NANOS) {
      return Optional.empty();
    }
    return Optional.of(
        Text.format(
            "%s has not returned for %d s. If it never will, %s",
            taken.title(), TimeUnit.NANOSECONDS.toSeconds(nanos), taken.wayOut()));
  }

  /** Logs an overdue run with its stack, at growing intervals. */
  public void tick(long nowNanos) {
    if (isBusy() && nowNanos - takenNanos >= logAfterNanos) {
      logAfterNanos = 2 * (nowNanos - takenNanos);
      Throwable where = new Throwable(taken + " is here");
      where.setStackTrace(taken.stackTrace());
      LOG.error("machine is stuck: {}", overdue(nowNanos).orElseThrow(), where);
    }
  }
}
