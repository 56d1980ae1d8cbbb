package io.balsa.backup;

/**
 * Holds simultaneous readings of the wall clock and the monotonic clock.
 *
 * @param clockMillis the wall-clock time, which is comparable across restarts but may be wrong or
 *     jump
 * @param monotonicMillis the monotonic time, which is only meaningful for measuring durations
 */
record ClockReading(long clockMillis, long monotonicMillis) {
  long millisSince(ClockReading earlier) {
    return monotonicMillis - earlier.monotonicMillis;
  }
}
