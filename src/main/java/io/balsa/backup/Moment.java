package io.balsa.backup;

/**
 * One moment on two clocks.
 *
 * @param clockMillis the time of day, which survives restarts, but may be wrong or jump
 * @param steadyMillis monotonic, and only good for differences
 */
record Moment(long clockMillis, long steadyMillis) {
  long millisSince(Moment earlier) {
    return steadyMillis - earlier.steadyMillis;
  }
}
