package io.balsa.sim;

/**
 * Makes the disk of a {@link SimHost} full, hung or slow. These faults persist across process
 * restarts and replacements of the data.
 */
final class DiskTrouble {
  /** Longer than any run. */
  static final long LASTING_NANOS = 24 * 3_600 * Timeline.SECONDS;

  private final SimHost host;
  private final Timeline timeline;
  private long fullUntil;
  private long freeBytes; // Applies while the disk is full.
  private long hungUntil;
  private long slowUntil;
  private long syncNanos; // Applies while the disk is slow.

  DiskTrouble(SimHost host) {
    this.host = host;
    this.timeline = host.world.timeline;
  }

  /**
   * Another program takes all space but a part of the reserve, and whatever the member frees.
   *
   * @param isExhausted whether so little is left that a leader withholds entries
   */
  void fill(long nanos, boolean isExhausted) {
    boolean wasFull = isFull();
    fullUntil = timeline.now() + nanos;
    freeBytes = SimDisk.RESERVE_BYTES * (isExhausted ? 3 : 6) / 8;
    if (!wasFull) {
      limitSpace();
    }
  }

  private void limitSpace() {
    host.disk.files.capacity(isFull() ? host.disk.files.usedBytes() + freeBytes : Long.MAX_VALUE);
    if (isFull()) {
      timeline.after(SimMember.TICK_NANOS, this::limitSpace);
    }
  }

  /** Blocks all disk calls of a running engine for the given time. */
  void hang(long nanos) {
    hungUntil = timeline.now() + nanos;
  }

  /** Adds {@code bySyncNanos} to each sync for the given time. */
  void slowDown(long nanos, long bySyncNanos) {
    slowUntil = timeline.now() + nanos;
    syncNanos = bySyncNanos;
  }

  void end() {
    fullUntil = 0;
    hungUntil = 0;
    slowUntil = 0;
  }

  boolean isFull() {
    return timeline.now() < fullUntil;
  }

  boolean isHung() {
    return timeline.now() < hungUntil;
  }

  boolean isSlow() {
    return timeline.now() < slowUntil;
  }

  boolean isPresent() {
    return isFull() || isHung() || isSlow();
  }

  /** Returns the extra latency of a sync that begins now. */
  long syncNanos() {
    return isSlow() ? syncNanos : 0;
  }
}
