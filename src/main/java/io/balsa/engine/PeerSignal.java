package io.balsa.engine;

import io.balsa.data.LeaderPriority;
import io.balsa.raft.message.Message;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Defines the hints that members send each other outside the Raft protocol, such as "my disk is
 * full". Each hint is the content of a {@link Message.Signal}.
 *
 * <p>Safety must never depend on a signal. Signals may be lost, and a member ignores the kinds that
 * its release does not know.
 */
public sealed interface PeerSignal extends Message.Signal.Content {
  /**
   * Tells all other members a voter's leader priority, and whether the voter can take over
   * leadership in the signal's term.
   *
   * @param priority a value in the range of {@link LeaderPriority}
   */
  record Priority(int priority, Readiness readiness) implements PeerSignal {}

  /** Whether a voter can take over leadership. */
  enum Readiness {
    READY,
    /** The voter knows no leader, lags in applying entries, or cannot reach a quorum. */
    BEHIND,
    /** The voter has a full or stalled disk, has diverged, or is stopping or being removed. */
    UNFIT
  }

  /** Follower to leader: the state of the follower's disk. */
  enum Disk implements PeerSignal {
    HAS_ROOM,
    /** Only the reserved space is left. */
    FULL,
    /** Half of the reserved space is used too. */
    EXHAUSTED
  }

  /** Leader to its successor: an operator has requested the transfer that follows. */
  record LeaderMoved() implements PeerSignal {}

  /**
   * Tells the leader whether a follower has watchers or lock waiters. These clients need each new
   * commit index immediately.
   */
  record Watched(boolean isWatched) implements PeerSignal {}

  /**
   * Tells a learner that the leader has queued its snapshot transfer.
   *
   * @param ahead how many members get their snapshots first; at least 1
   */
  record Queued(int ahead) implements PeerSignal {}

  /**
   * Reports facts that only the member itself knows. The member sends it to the leader, or to the
   * voters if it is stopping and knows no leader.
   *
   * @param node the host on which the member runs; empty if unknown
   * @param isHung whether the member's disk has completed nothing for a third of the voter timeout
   * @param isNew whether the member has run for less than a third of the voter timeout
   */
  record Condition(String node, boolean isHung, boolean isNew, boolean isStopping)
      implements PeerSignal {
    /** The condition of a member that has nothing to report. */
    public static final Condition PLAIN = new Condition("", false, false, false);
  }

  /**
   * Lists the problems that reduce the cluster's redundancy. The leader sends it to all other
   * members.
   *
   * @param impairments the impaired members by id; never contains {@link Impairment#NONE}
   * @param criticalNode a host whose failure would cost the cluster its quorum; empty if there is
   *     none
   */
  record Assessment(Map<Long, Impairment> impairments, String criticalNode) implements PeerSignal {
    /** Means that all members are healthy, or that nothing is known. */
    public static final Assessment CLEAR = new Assessment(Map.of(), "");

    public Assessment {
      impairments = Collections.unmodifiableMap(new TreeMap<>(impairments));
    }

    /** Returns the member's impairment, or {@link Impairment#NONE}. */
    public Impairment of(long member) {
      return impairments.getOrDefault(member, Impairment.NONE);
    }
  }

  /** The reasons why a member fails to keep up with the log, from the mildest to the worst. */
  enum Impairment {
    NONE,
    /**
     * The member lacks an entry that was committed a third of the voter timeout ago, but still
     * counts as working.
     */
    SLOW,
    /**
     * The member recently joined or returned, and lacks an entry that was committed a voter timeout
     * ago.
     */
    CATCHING_UP,
    /**
     * The member lacks an entry that was committed a voter timeout ago. It has either fallen behind
     * or been catching up for too long.
     */
    LAGGING,
    /** The member's disk accepts only entries that do not grow the store. */
    DISK_FULL,
    /** See {@link Condition#isHung}. */
    DISK_HUNG,
    /** A voter that has sent the leader nothing for an election timeout. */
    SILENT;

    /** Returns whether the member counts towards the cluster's redundancy. */
    public boolean works() {
      return this == NONE || this == SLOW;
    }

    /** Returns whether the member is reachable but has a fault that may not clear by itself. */
    public boolean isFault() {
      return this == LAGGING || this == DISK_FULL || this == DISK_HUNG;
    }
  }
}
