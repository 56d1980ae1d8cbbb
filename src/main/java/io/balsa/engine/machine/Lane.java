package io.balsa.engine.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out one run at a time, and gives up one that takes too long. Java cannot stop its thread,
 * so the lane goes on with another, up to a limit.
 */
public final class Lane {
  /** With so many threads that have not come back, a lane runs nothing more. */
  public static final int ABANDONED_MAX = 4;

  private static final Logger LOG = LoggerFactory.getLogger(Lane.class);
  // A longer gap between two ticks was a GC pause or a frozen process, and not the code's fault.
  private static final long TICK_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final long timeoutNanos;
  private final List<MachineRun> abandoned = new ArrayList<>();
  private MachineRun taken; // Null for none.
  private long ranNanos; // By that run, without its waits for the disk.
  private long countedNanos; // Up to when.

  public Lane(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /** Takes a run, which may be null; returns null unless it is ready and the lane is free. */
  public MachineRun take(MachineRun run, long nowNanos) {
    if (run == null || !run.isReady() || isBusy()) {
      return null;
    }
    run.take();
    taken = run;
    ranNanos = 0;
    countedNanos = nowNanos;
    return run;
  }

  private boolean isBusy() {
    return taken != null && taken.isTaken();
  }

  /** Whether this is the run that it has handed out last, and not given up. */
  public boolean has(MachineRun run) {
    return taken == run;
  }

  /** For how long the present run has been running; 0 if there is none. */
  public long ranNanos() {
    return isBusy() ? ranNanos : 0;
  }

  /** How many runs were given up and have not returned. */
  public int abandoned() {
    return abandoned.size();
  }

  public boolean isExhausted() {
    return abandoned.size() >= ABANDONED_MAX;
  }

  public void tick(long nowNanos) {
    abandoned.removeIf(run -> !run.isTaken());
    if (isBusy() && !taken.isLoading()) {
      ranNanos += Math.min(nowNanos - countedNanos, TICK_NANOS_MAX);
    }
    countedNanos = nowNanos;
    if (ranNanos() >= timeoutNanos) {
      LOG.error("machine is stuck: {} is given up at its deadline", taken, taken.whereabouts());
      taken.giveUp(timeoutNanos);
      abandoned.add(taken);
      taken = null;
    }
  }
}
