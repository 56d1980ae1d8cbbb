package io.balsa.engine.replica.store;

import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Builds a reply that is sent in one piece and can be large, such as the list of all leases. A
 * reply above 4 KiB is built only after memory has been reserved for it. The reservation lasts
 * until the client has received the reply.
 */
final class ListAnswer implements AnswerWork {
  private static final long SHORT_BYTES_MAX = 4 << 10;

  private final LongSupplier estimate;
  private final Supplier<Reply> list;
  private final long number;
  private long heapBytes; // 0 until a step finds that the reply is large.

  /**
   * Prepares the work without building the reply.
   *
   * @param estimate estimates the heap that the reply would need now
   * @param list builds the reply, or returns null if that is not possible yet
   * @param number the id of the reply, if it is large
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
    boolean hasMemory = heapBytes > 0; // The queue has reserved heapBytes before this step.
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
