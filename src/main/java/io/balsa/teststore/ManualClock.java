package io.balsa.teststore;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/** A clock that stands still until it is moved. One thread may move it, and any may read it. */
final class ManualClock implements InstantSource {
  private final long startMillis;
  private volatile long millis;

  ManualClock(long startMillis) {
    this.startMillis = startMillis;
    this.millis = startMillis;
  }

  @Override
  public long millis() {
    return millis;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis);
  }

  /** Returns the time since the start. */
  long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(millis - startMillis);
  }

  void moveTo(long laterMillis) {
    millis = laterMillis;
  }
}
