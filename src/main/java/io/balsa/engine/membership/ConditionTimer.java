package io.balsa.engine.membership;

/** How long something has been true in every round of questions. */
final class ConditionTimer {
  private long sinceNanos;
  private long millis = -1; // While it is false.

  void update(boolean isTrue, long nowNanos) {
    sinceNanos = millis < 0 ? nowNanos : sinceNanos;
    millis = isTrue ? (nowNanos - sinceNanos) / 1_000_000 : -1;
  }

  boolean isTrue() {
    return millis >= 0;
  }

  boolean hasLasted(long leastMillis) {
    return millis >= leastMillis;
  }
}
