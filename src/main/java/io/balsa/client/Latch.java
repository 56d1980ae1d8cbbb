package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A distributed countdown latch, which releases all waiters when its count reaches 0. It is closed
 * while its key exists. The key stores the count as decimal text; calls that read the count are
 * refused as {@code not-a-number} while it has any other value.
 */
@VertxGen
public interface Latch {
  /**
   * Sets the count if the latch is open, and returns whether it did. Refused as {@code invalid} if
   * the count is less than 1.
   */
  Future<Boolean> trySet(long count);

  /** Reads the current count with linearizable consistency; 0 if the latch is open. */
  Future<Long> count();

  /**
   * Decrements the count, and returns the new count. An open latch stays open. Concurrent calls are
   * combined into one write and share its outcome, as with {@link Counter#add}.
   */
  Future<Long> countDown();

  /**
   * Waits until the latch is open, even if it is set again immediately. The wait has no timeout,
   * and outlasts outages.
   */
  Future<Void> await();
}
