package io.balsa.engine.membership.probe;

/**
 * Measures how long a condition, such as having no leader, has held without interruption across
 * probe rounds.
 */
public final class ConditionTimer {
  private long sinceNanos;
  private long millis = -1; // Negative while the condition is false.

  public void update(boolean isTrue, long nowNanos) {
    sinceNanos = millis < 0 ? nowNanos : sinceNanos;
    millis = isTrue ? (nowNanos - sinceNanos) / 1_000_000 : -1;
  }

  public boolean isTrue() {
    return millis >= 0;
  }

  public boolean hasLasted(long leastMillis) {
    return millis >= leastMillis;
  }
}
