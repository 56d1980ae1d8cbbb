package io.balsa.mvcc.watch;

import io.balsa.data.Bytes;

/** How much may still be done in a poll, or in one watch's turn. The last step may exceed it. */
final class PollEffort {
  private static final int KEY_BYTES_PER_STEP = 256;

  private final PollEffort whole; // Null unless this is a part of another.
  private long steps;
  private long bytes;

  /**
   * @param steps changes that may be looked at
   * @param bytes of changes that may be loaded or delivered
   */
  PollEffort(long steps, long bytes) {
    this(null, steps, bytes);
  }

  private PollEffort(PollEffort whole, long steps, long bytes) {
    this.whole = whole;
    this.steps = steps;
    this.bytes = bytes;
  }

  /** A smaller effort, which also counts here. */
  PollEffort part(long partSteps, long partBytes) {
    return new PollEffort(this, partSteps, partBytes);
  }

  boolean isLeft() {
    return steps > 0 && bytes > 0;
  }

  void lookedAt(Bytes key) {
    spend(1 + key.length() / KEY_BYTES_PER_STEP, 0);
  }

  void spend(long spentSteps, long spentBytes) {
    steps -= spentSteps;
    bytes -= spentBytes;
    if (whole != null) {
      whole.spend(spentSteps, spentBytes);
    }
  }
}
