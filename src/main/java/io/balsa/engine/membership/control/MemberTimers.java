package io.balsa.engine.membership.control;

import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.Roster;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures how long each member has been silent, caught up, stopping, or in another {@link State}.
 * The leader uses these durations to decide when to replace or promote a member. A new leader
 * starts all timers at zero, because it has no earlier observations.
 */
final class MemberTimers {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The conditions that are timed. Several may apply to a member at once. */
  enum State {
    SILENT,
    /** The member responds, and lags by only a few entries. */
    KEEPING_UP,
    /** The member responds, and has no impairment, not even slowness. */
    UNIMPAIRED,
    /** The member's disk is full or hung. */
    BAD_DISK,
    /** The member had a fault earlier under this leader, and has none now. */
    RECOVERED,
    /** The member has announced its stop, and the leader has not allowed it to exit yet. */
    LEAVING
  }

  private final Map<State, Map<Long, Long>> since = new EnumMap<>(State.class);
  private final Set<Long> haveHadFault = new TreeSet<>();
  private long watchedNanos; // Counts only the time in which this leader has watched.
  private long lastNanos;
  private boolean hasBegun;

  MemberTimers() {
    for (State state : State.values()) {
      since.put(state, new TreeMap<>());
    }
  }

  /**
   * Updates all timers from the current situation.
   *
   * @param gapMillisMax the most time to count since the previous call. A longer gap means that
   *     this process was paused, which proves nothing about other members
   */
  void observe(MembershipController.Situation now, long nowNanos, long gapMillisMax) {
    if (hasBegun) {
      watchedNanos += Math.min(nowNanos - lastNanos, gapMillisMax * NANOS_PER_MILLI);
    }
    hasBegun = true;
    lastNanos = nowNanos;
    Set<Long> members = now.membership().members().keySet();
    haveHadFault.retainAll(members);
    members.stream().filter(id -> now.impairment(id).isFault()).forEach(haveHadFault::add);
    since.forEach(
        (state, starts) -> {
          starts.keySet().retainAll(members);
          for (long id : members) {
            if (holds(state, id, now)) {
              starts.putIfAbsent(id, watchedNanos);
            } else {
              starts.remove(id);
            }
          }
        });
  }

  private boolean holds(State state, long id, MembershipController.Situation now) {
    ReplicationHealth.Member member = now.replicationHealth().member(id);
    Impairment impairment = now.impairment(id);
    return switch (state) {
      case SILENT -> !member.responds();
      case KEEPING_UP -> member.keepsUp();
      case UNIMPAIRED -> member.responds() && impairment == Impairment.NONE;
      case BAD_DISK -> impairment == Impairment.DISK_FULL || impairment == Impairment.DISK_HUNG;
      case RECOVERED -> haveHadFault.contains(id) && !impairment.isFault();
      case LEAVING -> now.membership().roster().isAt(Roster.Stage.LEAVING, id);
    };
  }

  /** Returns how long the member has been in the state, or a negative number if it is not in it. */
  long millis(State state, long member) {
    Long start = since.get(state).get(member);
    return start == null ? -1 : (watchedNanos - start) / NANOS_PER_MILLI;
  }

  /** Returns how long this leader has been observing the members. */
  long watchedMillis() {
    return watchedNanos / NANOS_PER_MILLI;
  }
}
