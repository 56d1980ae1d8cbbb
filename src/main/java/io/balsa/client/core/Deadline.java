package io.balsa.client.core;

import java.util.concurrent.TimeUnit;

/** The time by which a call ends, with all its waits and attempts. Immutable. */
public final class Deadline {
  /** Of a call that waits for as long as its caller wants. */
  public static final Deadline NEVER = new Deadline(null, 0);

  // Differences of the clock's values must not overflow.
  private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(100 * 365);

  private final Scheduler clock; // Null for never.
  private final long nanos;

  private Deadline(Scheduler clock, long nanos) {
    this.clock = clock;
    this.nanos = nanos;
  }

  /** So many milliseconds from now. */
  public static Deadline in(long millis, Scheduler clock) {
    return millis >= MILLIS_MAX
        ? NEVER
        : new Deadline(clock, clock.nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** The whole milliseconds that are left; 0 or less once it has passed. */
  public long remainingMillis() {
    return clock == null ? MILLIS_MAX : TimeUnit.NANOSECONDS.toMillis(nanos - clock.nanos());
  }

  /** The same in nanoseconds. */
  public long remainingNanos() {
    return clock == null ? TimeUnit.MILLISECONDS.toNanos(MILLIS_MAX) : nanos - clock.nanos();
  }

  public boolean hasPassed() {
    return remainingMillis() <= 0;
  }

  /** Whether this one comes more than so many milliseconds after the other. */
  public boolean isLaterThan(Deadline other, long millis) {
    return other.clock != null
        && (clock == null || nanos - other.nanos > TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** The earlier of the two. */
  public Deadline min(Deadline other) {
    return isLaterThan(other, 0) ? other : this;
  }
}
