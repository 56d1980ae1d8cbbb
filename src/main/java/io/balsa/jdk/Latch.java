package io.balsa.jdk;

import io.balsa.client.recipe.KeyLatch;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A countdown latch that lets threads in any process wait until a shared count reaches zero. A new
 * latch is open, with a count of zero, until {@link #trySet} gives it a count. It can be set again
 * once it has opened.
 *
 * <p>To count down exactly once across a failover, get the latch from {@link
 * BalsaStore#exactlyOnce}.
 */
public class Latch {
  private final Loop loop;
  private final KeyLatch latch;
  private final long writeMillis;

  Latch(Loop loop, KeyLatch latch, long writeMillis) {
    this.loop = loop;
    this.latch = latch;
    this.writeMillis = writeMillis;
  }

  /** Closes an open latch with a count of 1 or more; returns false if it is closed already. */
  public boolean trySet(long count) {
    return loop.write(writeMillis, () -> latch.trySet(count)).get();
  }

  /** Asynchronous variant of {@link #trySet}. */
  public CompletionStage<Boolean> trySetAsync(long count) {
    return loop.write(writeMillis, () -> latch.trySet(count)).stage();
  }

  /** Reads the count, which is 0 while the latch is open. */
  public long count() {
    return loop.read(latch::count).get();
  }

  /** Asynchronous variant of {@link #count}. */
  public CompletionStage<Long> countAsync() {
    return loop.read(latch::count).stage();
  }

  /**
   * Decrements the count unless it is 0, and returns the new count. An interrupt does not stop this
   * call, so a cancelled task can make it in a {@code finally} block. The interrupt status is kept.
   */
  public long countDown() {
    return loop.write(writeMillis, latch::countDown).getUninterruptibly();
  }

  /** Asynchronous variant of {@link #countDown}. */
  public CompletionStage<Long> countDownAsync() {
    return loop.write(writeMillis, latch::countDown).stage();
  }

  /** Waits until the latch is open. */
  public void await() throws InterruptedException {
    opening().getInterruptibly();
  }

  /** Asynchronous variant of {@link #await()}. Cancelling the stage ends the wait. */
  public CompletionStage<Void> awaitAsync() {
    return opening().stage();
  }

  private Call<Void> opening() {
    return loop.<Void>open(abandoned -> latch.await(abandoned).mapEmpty(), null)
        .waitingForOthers(Long.MAX_VALUE);
  }

  /** Waits until the latch is open; returns false if it is still closed after this time. */
  public boolean await(Duration wait) throws InterruptedException {
    return opening(wait).getInterruptibly();
  }

  /** Asynchronous variant of {@link #await(Duration)}. */
  public CompletionStage<Boolean> awaitAsync(Duration wait) {
    return opening(wait).stage();
  }

  private Call<Boolean> opening(Duration wait) {
    long nanos = TimeUnit.NANOSECONDS.convert(wait);
    return loop.<Boolean>open(abandoned -> loop.within(nanos, abandoned, latch::await), null)
        .waitingForOthers(nanos);
  }
}
