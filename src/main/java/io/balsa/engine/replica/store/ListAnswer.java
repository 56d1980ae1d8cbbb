package io.balsa.engine.replica.store;

import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A reply that is made in one piece and grows with the state, such as the list of leases. A long
 * one is made only when it has its memory, and keeps that until its client has taken it.
 */
final class ListAnswer implements AnswerWork {
  private static final long SHORT_BYTES_MAX = 4 << 10;

  private final LongSupplier estimate;
  private final Supplier<Reply> list;
  private final long number;
  private long heapBytes; // 0 before the first step of a long one.

  /**
   * Makes nothing yet.
   *
   * @param estimate of the heap that the reply would take now
   * @param list makes the reply; null if that cannot be done now
   * @param number names it if it is long
   */
  ListAnswer(LongSupplier estimate, Supplier<Reply> list, long number) {
    this.estimate = estimate;
    this.list = list;
    this.number = number;
  }

  @Override
  public Reply step(Effort effort) {
    long bytes = estimate.getAsLong();
    if (bytes <= SHORT_BYTES_MAX) {
      return list.get();
    }
    boolean hasMemory = heapBytes > 0; // The queue has found it before this step.
    heapBytes = bytes;
    Reply reply = hasMemory ? list.get() : null;
    return reply == null || reply instanceof Reply.Refused ? reply : new Reply.Held(number, reply);
  }

  @Override
  public boolean isWaiting() {
    return false;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }
}
