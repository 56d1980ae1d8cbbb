package io.balsa.port;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when clients are told that there are too many requests. A refusal costs nearly as much as
 * an answer, so clients that repeat refused requests at once would leave no time for any others.
 * The first refusals of each second are written at once, and further ones wait. Confined to one
 * event loop.
 */
public final class OverloadRefusals {
  /** How many refusals in a second do not wait. */
  static final int AT_ONCE_MAX = 1_000;

  /** The longest wait: as long as {@code Retry-After} asks clients to wait by themselves. */
  public static final long WAIT_MILLIS = 1_000;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Runs steps later, on the same event loop. */
  interface Timer {
    void after(long millis, Runnable step);
  }

  private final long waitingMax;
  private final PortMemory.Share memory;
  private final LongSupplier nanoClock;
  private final Timer timer;
  private long secondNanos; // When the present second began.
  private int count; // In this second.
  private int waiting;

  /**
   * @param bytesMax for the calls whose refusals wait; beyond that they are written at once
   * @param memory the same for all event loops together
   */
  OverloadRefusals(long bytesMax, PortMemory.Share memory, LongSupplier nanoClock, Timer timer) {
    this.memory = memory;
    this.waitingMax = bytesMax / ApiOptions.CALL_BYTES;
    this.nanoClock = nanoClock;
    this.timer = timer;
    this.secondNanos = nanoClock.getAsLong();
  }

  /**
   * Writes a refusal now or later.
   *
   * @param millisMax how long it may wait, so that its client still gets it
   */
  void write(long millisMax, Runnable refusal) {
    long now = nanoClock.getAsLong();
    if (now - secondNanos >= SECOND_NANOS) {
      secondNanos = now;
      count = 0;
    }
    count++;
    if (count <= AT_ONCE_MAX
        || waiting >= waitingMax
        || millisMax <= 0
        || !memory.tryAdd(ApiOptions.CALL_BYTES)) {
      refusal.run();
      return;
    }
    waiting++;
    timer.after(
        Math.min(millisMax, WAIT_MILLIS),
        () -> {
          waiting--;
          memory.add(-ApiOptions.CALL_BYTES);
          refusal.run();
        });
  }
}
