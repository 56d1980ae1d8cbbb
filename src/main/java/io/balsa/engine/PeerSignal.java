package io.balsa.engine;

import io.balsa.data.LeaderPriority;
import io.balsa.raft.message.Message;

/**
 * What members tell each other outside Raft, as the content of a {@link Message.Signal}. A signal
 * may be lost, and a member skips one that its release does not know, so safety must not depend on
 * any.
 */
public sealed interface PeerSignal extends Message.Signal.Content {
  /**
   * A voter to all other members: its leader priority, and whether it can take over in the signal's
   * term.
   *
   * @param priority in the range of {@link LeaderPriority}
   */
  record Priority(int priority, Readiness readiness) implements PeerSignal {}

  /** Whether a voter can take over leadership. */
  enum Readiness {
    READY,
    /** It knows no leader, lags in applying entries, or does not reach a quorum. */
    BEHIND,
    /** Its disk is full or stalled, it has diverged, or it is stopping or being removed. */
    UNFIT
  }

  /** Follower to leader: the state of the follower's disk. */
  enum Disk implements PeerSignal {
    HAS_ROOM,
    /** Only the reserve is left. */
    FULL,
    /** Half of the reserve is used too. */
    EXHAUSTED
  }

  /** Leader to its successor: an operator has requested the transfer that follows. */
  record LeaderMoved() implements PeerSignal {}

  /** Follower to leader: whether it has watchers or lock waiters, who need each commit at once. */
  record Watched(boolean isWatched) implements PeerSignal {}
}
