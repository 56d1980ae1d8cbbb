package io.balsa.backup;

/**
 * One moment on two clocks.
 *
 * @param clockMillis the time of day, which survives restarts, but may be wrong or jump
 * @param monotonicMillis monotonic, and only good for differences
 */
record ClockReading(long clockMillis, long monotonicMillis) {
  long millisSince(ClockReading earlier) {
    return monotonicMillis - earlier.monotonicMillis;
  }
}
