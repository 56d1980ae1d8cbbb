package io.balsa.engine;

import io.balsa.engine.PeerSignal.Assessment;
import io.balsa.engine.PeerSignal.Condition;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds the health information that members exchange outside the Raft log. None of it is persisted.
 *
 * <p>Each member reports its own condition to the leader, for example that it is stopping or that
 * its disk hangs. The leader in turn broadcasts an assessment, which says who is unreachable, lags
 * behind or has a bad disk.
 *
 * @param assessment the leader's assessment, updated with the current state of this member's disk
 * @param reports the reports by member ID, including this member's. Only the leader has all of them
 */
public record MemberConditions(Assessment assessment, Map<Long, Condition> reports) {
  /** Means that all members are healthy, or that nothing is known. */
  public static final MemberConditions NONE = new MemberConditions(Assessment.CLEAR, Map.of());

  public MemberConditions {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
  }

  /**
   * Returns the condition that the member has reported about itself. A member whose process has
   * exited appears as stopping. A member whose release sends no reports appears as {@link
   * Condition#PLAIN}.
   */
  public Condition report(long member) {
    return reports.getOrDefault(member, Condition.PLAIN);
  }
}
