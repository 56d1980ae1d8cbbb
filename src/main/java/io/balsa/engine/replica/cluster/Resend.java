package io.balsa.engine.replica.cluster;

import io.balsa.engine.replica.state.ReplicaState;

/** Paces a proposal of the member's own, which may be lost and is then made again. */
public final class Resend {
  private static final long PERIOD_NANOS = 2_000_000_000L;

  private final long periodNanos;
  private long term; // In which it was made last; 0 for never.
  private long sentNanos;

  /** With the usual period. */
  public Resend() {
    this(PERIOD_NANOS);
  }

  Resend(long periodNanos) {
    this.periodNanos = periodNanos;
  }

  /** The next proposal is another one, and need not wait. */
  void reset() {
    term = 0;
  }

  /** Whether to make it now, given that it is wanted: at once in a new term, else after a while. */
  public boolean isDue(ReplicaState state) {
    boolean isDue = term != state.view().term() || state.nowNanos() - sentNanos >= periodNanos;
    if (isDue) {
      term = state.view().term();
      sentNanos = state.nowNanos();
    }
    state.nextTick().by(sentNanos + periodNanos);
    return isDue;
  }
}
