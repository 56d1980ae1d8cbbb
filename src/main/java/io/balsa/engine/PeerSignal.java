package io.balsa.engine;

import io.balsa.data.LeaderPriority;
import io.balsa.raft.message.Message;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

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

  /**
   * Leader to a learner: its snapshot has to wait.
   *
   * @param ahead how many members get theirs first; at least 1
   */
  record Queued(int ahead) implements PeerSignal {}

  /**
   * What only a member itself knows. It goes to the leader; from a member that stops without one,
   * to the voters.
   *
   * @param node the machine that it runs on; empty for none
   * @param isHung whether its disk has finished nothing for a third of the voter timeout
   * @param isNew whether it has run for less than that time
   */
  record Condition(String node, boolean isHung, boolean isNew, boolean isStopping)
      implements PeerSignal {
    /** Of a member that reports nothing. */
    public static final Condition PLAIN = new Condition("", false, false, false);
  }

  /**
   * Leader to all other members: what lowers the cluster's redundancy.
   *
   * @param impairments by member, without {@link Impairment#NONE}
   * @param criticalNode a node whose loss would end the quorum; empty for none
   */
  record Assessment(Map<Long, Impairment> impairments, String criticalNode) implements PeerSignal {
    /** All is well, or nothing is known. */
    public static final Assessment CLEAR = new Assessment(Map.of(), "");

    public Assessment {
      impairments = Collections.unmodifiableMap(new TreeMap<>(impairments));
    }

    /** What keeps the member from its work. */
    public Impairment of(long member) {
      return impairments.getOrDefault(member, Impairment.NONE);
    }
  }

  /** Why a member does not store the log as a voter must, from the mildest to the worst. */
  enum Impairment {
    NONE,
    /** It lacks an entry that was committed a third of the voter timeout ago, but still works. */
    SLOW,
    /** It lacks an entry that was committed a voter timeout ago, and has just come or returned. */
    CATCHING_UP,
    /** It lacks such an entry, and has fallen behind or has been catching up for too long. */
    LAGGING,
    /** Its disk takes only entries that store no more. */
    DISK_FULL,
    /** See {@link Condition#isHung}. */
    DISK_HUNG,
    /** A voter that has sent the leader nothing for an election timeout. */
    SILENT;

    /** Whether the member counts as redundancy. */
    public boolean works() {
      return this == NONE || this == SLOW;
    }

    /** Whether the member answers, and has a fault that time alone may not cure. */
    public boolean isFault() {
      return this == LAGGING || this == DISK_FULL || this == DISK_HUNG;
    }
  }
}
