package io.balsa.engine.replica.state;

import io.balsa.data.Refusal;
import io.balsa.engine.RaftView;
import io.balsa.engine.request.Reply;

/**
 * Receives a replica's events, such as ticks, leader changes and shutdown. Every replica component
 * that holds pending requests or open readers implements this interface.
 *
 * <p>The components are notified in the order in which {@code ReplicaParts} lists them. This
 * interface carries only these common events. For all other work, the replica calls a component's
 * own methods, and need not follow that order.
 */
public interface ReplicaPart {
  /** The refusal for reads that were using a store replaced by {@link Replacement#NEW_HISTORY}. */
  Reply.Refused HISTORY_REPLACED =
      new Reply.Refused(Refusal.NO_LEADER, "the restored cluster was not ready: try again");

  /**
   * Called when time has passed. A part that waits for a deadline must request the {@link
   * NextTick}.
   */
  default void tick() {}

  /**
   * Returns whether this part can make progress without a new input.
   *
   * @param hasValues false while values are being fetched after a cache miss
   */
  default boolean hasWork(boolean hasValues) {
    return false;
  }

  /** Returns the oldest revision whose values this part may still read. */
  default long oldestRevision() {
    return Long.MAX_VALUE;
  }

  /** Called when no client listens at the given address any more. */
  default void clientGone(String address) {}

  /** Called when users or roles have changed. */
  default void authChanged() {}

  /** Called with the previous view when the Raft state, such as the term or leader, has changed. */
  default void viewChanged(RaftView older) {}

  /** Called when this member's store has been replaced. */
  default void storeReplaced(Replacement why) {}

  /** Called when the member stops, before {@link #endAll}. */
  default void stop() {}

  /** Ends all pending requests and open readers, because the member no longer serves clients. */
  default void endAll(Reply.Refused refused) {}

  /** Why a store is replaced. */
  enum Replacement {
    /** The leader's snapshot is installed. The old store can still be read. */
    SNAPSHOT,
    /** A restored cluster begins its history. The old store must not be read any more. */
    NEW_HISTORY
  }
}
