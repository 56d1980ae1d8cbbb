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
 * For how long each member has been in each {@link State}, as one leader has seen it. Each leader
 * begins at zero: it has not watched before.
 */
final class MemberTimers {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** What is timed. A member may be in several at once. */
  enum State {
    SILENT,
    /** It responds, and lacks few entries. */
    KEEPING_UP,
    /** It responds, and has no impairment, not even slowness. */
    UNIMPAIRED,
    /** Its disk is full or hung. */
    BAD_DISK,
    /** It has had a fault under this leader, and has none now. */
    RECOVERED,
    /** It has announced its stop, and is not dismissed yet. */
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
   * Takes a look.
   *
   * @param gapMillisMax a longer time since the last one was a pause of this process, and proves
   *     nothing about others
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

  /** Negative unless the member is in that state now. */
  long millis(State state, long member) {
    Long start = since.get(state).get(member);
    return start == null ? -1 : (watchedNanos - start) / NANOS_PER_MILLI;
  }

  /** For how long this leader has watched. */
  long watchedMillis() {
    return watchedNanos / NANOS_PER_MILLI;
  }
}
