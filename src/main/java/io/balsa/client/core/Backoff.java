package io.balsa.client.core;

import java.util.random.RandomGenerator;

/**
 * The delay before the next attempt: between half of a limit and that limit, which doubles. It is
 * random so that clients that failed together do not retry together.
 */
public final class Backoff {
  private final long firstMillis;
  private final int doublingsMax;
  private int attempts;

  private Backoff(long firstMillis, int doublingsMax) {
    this.firstMillis = firstMillis;
    this.doublingsMax = doublingsMax;
  }

  /** Between the rounds of one call over all members: up to 400 ms. */
  public static Backoff ofRounds() {
    return new Backoff(25, 4);
  }

  /** Between calls that have failed: up to 1.28 s. */
  public static Backoff ofFailures() {
    return new Backoff(10, 7);
  }

  /** Between runs of the application's work that have failed: from 1 to 32 s. */
  public static Backoff ofWork() {
    return new Backoff(1_000, 5);
  }

  /** After conflicts with other writers: up to 64 ms. */
  public static Backoff ofConflicts() {
    return new Backoff(1, 6);
  }

  /** In milliseconds, 1 or more. */
  public long nextMillis(RandomGenerator random) {
    long most = firstMillis << attempts;
    attempts = Math.min(attempts + 1, doublingsMax);
    return Math.max(1, most / 2 + random.nextLong(most / 2 + 1));
  }

  /** Starts again with the shortest delay, after a success. */
  public void reset() {
    attempts = 0;
  }
}
