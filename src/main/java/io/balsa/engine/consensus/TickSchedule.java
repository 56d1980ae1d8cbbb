package io.balsa.engine.consensus;

import io.balsa.engine.RaftInput;
import java.util.Optional;

/**
 * Decides when the Raft loop receives its clock ticks, which drive heartbeats and election
 * timeouts. Ticks are due at a fixed interval, with two exceptions.
 *
 * <p>First, a follower wakes up for the leader's heartbeats anyway, so a separate wake-up for each
 * tick would be wasted. Its tick therefore waits for the next input, for at most one interval. The
 * tick is processed before that input, and later ticks stay on schedule. So a failed leader is
 * detected just as quickly.
 *
 * <p>Second, ticks that were missed while the process was paused are dropped. They would otherwise
 * arrive in a burst ahead of the leader's messages, and this member would start an election against
 * a healthy leader.
 */
public final class TickSchedule {
  // Shorter delays are normal for timers on a busy host, and do not count as pauses.
  private static final long PAUSE_NANOS_MIN = 100_000_000;

  private final long intervalNanos;
  private long dueNanos;
  private boolean isDeferred;

  /** Creates a schedule whose first tick is due one interval from now. */
  public TickSchedule(long intervalNanos, long nowNanos) {
    this.intervalNanos = intervalNanos;
    this.dueNanos = nowNanos + intervalNanos;
  }

  /**
   * Returns the process pause that has just ended, if the timer is late enough to indicate a pause.
   * Call it before {@link #take}.
   */
  public Optional<RaftInput> pause(long nowNanos) {
    long lateNanos = nowNanos - dueNanos - (isDeferred ? intervalNanos : 0);
    return lateNanos < PAUSE_NANOS_MIN
        ? Optional.empty()
        : Optional.of(new RaftInput.Paused(lateNanos));
  }

  /**
   * Returns how many ticks the Raft loop must receive now: 0, 1 or 2. Call it before each input,
   * and when the timer that was set by {@link #plan} fires.
   */
  public int take(long nowNanos) {
    long lateNanos = nowNanos - dueNanos;
    if (lateNanos < 0) {
      return 0;
    }
    boolean keepsSchedule = isDeferred && lateNanos < intervalNanos;
    int ticks = isDeferred && !keepsSchedule ? 2 : 1;
    dueNanos = (keepsSchedule ? dueNanos : nowNanos) + intervalNanos;
    isDeferred = false;
    return ticks;
  }

  /**
   * Returns the time at which the caller's timer should fire. Set that timer after each flush of
   * the Raft loop.
   *
   * @param mayDefer the result of {@link RaftLoop#mayDeferTick} after the flush
   */
  public long plan(boolean mayDefer) {
    isDeferred = mayDefer;
    return mayDefer ? dueNanos + intervalNanos : dueNanos;
  }
}
