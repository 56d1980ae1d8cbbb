package io.balsa.engine.replica.store;

import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;

/** The work for one reply that may take several steps, or wait for values. */
public interface AnswerWork {
  /** Goes on; the reply, or null if there is more to do. */
  Reply step(Effort effort);

  /** Whether the last step has found a value missing. */
  boolean isWaiting();

  /** What it holds in the heap. */
  default long heapBytes() {
    return 0;
  }

  /** Gives up what it holds, before its reply was sent: the next step begins that work again. */
  default void shrink() {}

  /** The store's revision when it began to read; {@code Long.MAX_VALUE} if it keeps no place. */
  default long begunRevision() {
    return Long.MAX_VALUE;
  }

  /** Whether it keeps compacted history from being freed. */
  default boolean isCompacted() {
    return false;
  }

  /** The client is told {@code refused} instead of the reply; returns what that means for it. */
  default Reply giveUp(Reply.Refused refused) {
    return refused;
  }
}
