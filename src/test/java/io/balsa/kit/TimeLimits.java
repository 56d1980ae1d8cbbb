package io.balsa.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/**
 * Enforces the tests' upper bounds on real time, but only on a quiet machine. Every such bound goes
 * through this class. The bounds apply only with {@code -Dtimed=true}, which {@code src/test/run
 * --long} passes. The generous deadlines of {@link Await}, which end a hanging test, always apply.
 */
public final class TimeLimits {
  /** Whether the limits apply, because {@code -Dtimed=true} declares the machine quiet. */
  public static final boolean APPLY = Boolean.getBoolean("timed");

  private TimeLimits() {}

  /** Returns the limit on a quiet machine, and {@link Long#MAX_VALUE} otherwise. */
  public static long of(long limit) {
    return APPLY ? limit : Long.MAX_VALUE;
  }

  /** Returns the deadline for a wait: the limit on a quiet machine, else {@link Await#LIMIT}. */
  public static Duration deadline(Duration limit) {
    return APPLY ? limit : Await.LIMIT;
  }

  /** Runs the steps and prints their time, which must be below the limit on a quiet machine. */
  public static void within(Duration limit, Runnable steps) {
    long start = System.nanoTime();
    steps.run();
    long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
    System.out.printf("took %d ms, limit %d ms%n", millis, limit.toMillis());
    assertThat(millis).as("milliseconds").isLessThan(of(limit.toMillis()));
  }
}
