package io.balsa.client.core;

import java.util.random.RandomGenerator;

/**
 * Computes retry delays by exponential backoff with jitter.
 *
 * <p>Each delay is a random value between half of a limit and the full limit. The limit doubles
 * with each attempt, up to a maximum. The jitter keeps clients that failed together from retrying
 * together.
 */
public final class Backoff {
  private final long firstMillis;
  private final int doublingsMax;
  private int attempts;

  private Backoff(long firstMillis, int doublingsMax) {
    this.firstMillis = firstMillis;
    this.doublingsMax = doublingsMax;
  }

  /** Returns the backoff for a call that has tried every member: up to 400 ms. */
  public static Backoff ofRounds() {
    return new Backoff(25, 4);
  }

  /** Returns the backoff for retrying a failed call: up to 1.28 s. */
  public static Backoff ofFailures() {
    return new Backoff(10, 7);
  }

  /** Returns the backoff for retrying the application's work. Its limit grows from 1 to 32 s. */
  public static Backoff ofWork() {
    return new Backoff(1_000, 5);
  }

  /** Returns how long a failing instance leaves its partitions to the others: 4 to 32 s. */
  public static Backoff ofWithdrawals() {
    return new Backoff(8_000, 2);
  }

  /** Returns the backoff for retrying after a conflict with another writer: up to 64 ms. */
  public static Backoff ofConflicts() {
    return new Backoff(1, 6);
  }

  /** Returns the next delay, which is at least 1 ms. */
  public long nextMillis(RandomGenerator random) {
    long most = firstMillis << attempts;
    attempts = Math.min(attempts + 1, doublingsMax);
    return Math.max(1, most / 2 + random.nextLong(most / 2 + 1));
  }

  /** Returns the longest delay. */
  public long millisMax() {
    return firstMillis << doublingsMax;
  }

  /** Starts again with the shortest delay, after a success. */
  public void reset() {
    attempts = 0;
  }
}
