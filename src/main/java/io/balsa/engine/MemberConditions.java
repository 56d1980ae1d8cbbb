package io.balsa.engine;

import io.balsa.engine.PeerSignal.Assessment;
import io.balsa.engine.PeerSignal.Condition;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds the health information that members exchange outside the Raft log, such as which member is
 * lagging, is stopping or has a hung disk.
 *
 * <p>None of it is persisted. A member whose release sends no reports appears as {@link
 * Condition#PLAIN}.
 *
 * @param assessment the leader's assessment, updated with the current state of this member's disk
 * @param reports each member's report about itself, including this member's; complete only on the
 *     leader. A member whose process has exited appears as stopping
 */
public record MemberConditions(Assessment assessment, Map<Long, Condition> reports) {
  /** Means that all members are healthy, or that nothing is known. */
  public static final MemberConditions NONE = new MemberConditions(Assessment.CLEAR, Map.of());

  public MemberConditions {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
  }

  /** Returns the condition that the member has reported about itself. */
  public Condition report(long member) {
    return reports.getOrDefault(member, Condition.PLAIN);
  }
}
