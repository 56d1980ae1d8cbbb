package io.balsa.engine.replica.state;

import io.balsa.data.Refusal;
import io.balsa.engine.RaftView;
import io.balsa.engine.request.Reply;

/**
 * A part of the replica that keeps requests or readers from one turn to the next. The replica tells
 * each of its parts of these events, in the order of the list in {@code ReplicaParts}. It orders
 * their steps within a turn itself.
 */
public interface ReplicaPart {
  /** For the readers of a store that {@link Replacement#NEW_HISTORY} ends. */
  Reply.Refused HISTORY_REPLACED =
      new Reply.Refused(Refusal.NO_LEADER, "the restored cluster was not ready: try again");

  /** Time has passed. A part that waits for a time must ask for the {@link NextTick}. */
  default void tick() {}

  /**
   * Whether it can go on without a new input.
   *
   * @param hasValues false while the values that were missing are being fetched
   */
  default boolean hasWork(boolean hasValues) {
    return false;
  }

  /** The oldest revision whose values it may still read. */
  default long oldestRevision() {
    return Long.MAX_VALUE;
  }

  /** Nobody listens at this address any more. */
  default void clientGone(String address) {}

  /** Users or roles have changed. */
  default void authChanged() {}

  /** The view of consensus has changed from this one. */
  default void viewChanged(RaftView older) {}

  /** Another store has replaced this member's. */
  default void storeReplaced(Replacement why) {}

  /** The member stops; {@link #endAll} follows. */
  default void stop() {}

  /** Ends all that waits or is open, because the member serves no more. */
  default void endAll(Reply.Refused refused) {}

  /** Why a store is replaced. */
  enum Replacement {
    /** The leader's snapshot is installed. The old store can still be read. */
    SNAPSHOT,
    /** A restored cluster begins its history. The old store must not be read any more. */
    NEW_HISTORY
  }
}
