package io.balsa.engine.replica.store;

import io.balsa.engine.MemoryBudget;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * The replica's half of the budget for answers; the client port has the other. An eighth of it is
 * for the replies of one turn, and an eighth is shared by all unfinished answers. The rest is for
 * one large answer at a time, so that two of them never wait for each other's memory.
 */
public final class AnswerMemory {
  private static final long ITEM_SLACK_BYTES = 64 << 10;

  private final long eighthBytes;
  private final long largeBytesMax;
  private final Map<AnswerWork, Long> sharing = new IdentityHashMap<>();
  private long sharedBytes;
  private AnswerWork large;

  public AnswerMemory(MemoryBudget budget) {
    this.eighthBytes = budget.answerBytes() / 2 / 8;
    this.largeBytesMax = Math.max(6 * eighthBytes, budget.largestRequestBytes() + ITEM_SLACK_BYTES);
  }

  /** What one answer may take in one piece, or while it is sorted. */
  long largeBytesMax() {
    return largeBytesMax;
  }

  /** Once the replies of a turn take so much, further ones wait for the next turn. */
  long turnBytesMax() {
    return eighthBytes;
  }

  /** Whether there is room for what the work holds now. If not, nothing of it counts any more. */
  boolean hold(AnswerWork work) {
    if (work == large) {
      return true;
    }
    release(work);
    long bytes = work.heapBytes();
    if (sharedBytes + bytes > eighthBytes) {
      return reserveLarge(work);
    }
    sharing.put(work, bytes);
    sharedBytes += bytes;
    return true;
  }

  boolean isLargeFree() {
    return large == null;
  }

  /** Gives the work the room for a large answer, unless another has it. */
  boolean reserveLarge(AnswerWork work) {
    large = large == null ? work : large;
    return large == work;
  }

  void release(AnswerWork work) {
    large = large == work ? null : large;
    Long bytes = sharing.isEmpty() ? null : sharing.remove(work);
    sharedBytes -= bytes == null ? 0 : bytes;
  }

  public long usedBytes() {
    return sharedBytes + (large == null ? 0 : large.heapBytes());
  }
}
