package io.balsa.engine.consensus;

import io.balsa.engine.RaftInput;
import java.util.Optional;

/**
 * Decides when the raft loop gets its ticks. The caller asks {@link #take} before each input and
 * when its timer fires, and sets that timer after each flush.
 *
 * <p>A follower is woken by each heartbeat anyway, so its tick waits for the next input, for at
 * most one interval. It still precedes that input and keeps its place in the rhythm, so a silent
 * leader is noticed no later.
 *
 * <p>Ticks that were missed in a pause of the process are dropped. They would arrive at once and
 * before the leader's messages, and this member would start an election against a healthy leader.
 */
public final class TickSchedule {
  // Timers of a busy machine are late by less.
  private static final long PAUSE_NANOS_MIN = 100_000_000;

  private final long intervalNanos;
  private long dueNanos;
  private boolean isDeferred;

  /** The first tick is due one interval from now. */
  public TickSchedule(long intervalNanos, long nowNanos) {
    this.intervalNanos = intervalNanos;
    this.dueNanos = nowNanos + intervalNanos;
  }

  /** The pause that has just ended, if the timer is that late. Ask before {@link #take}. */
  public Optional<RaftInput> pause(long nowNanos) {
    long lateNanos = nowNanos - dueNanos - (isDeferred ? intervalNanos : 0);
    return lateNanos < PAUSE_NANOS_MIN
        ? Optional.empty()
        : Optional.of(new RaftInput.Paused(lateNanos));
  }

  /** The number of ticks that the raft loop must get now: 0, 1 or 2. */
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
   * Returns the time for the caller's timer.
   *
   * @param mayDefer as {@link RaftLoop#mayDeferTick} says after the flush
   */
  public long plan(boolean mayDefer) {
    isDeferred = mayDefer;
    return mayDefer ? dueNanos + intervalNanos : dueNanos;
  }
}
