package io.balsa.engine;

import io.balsa.engine.PeerSignal.Assessment;
import io.balsa.engine.PeerSignal.Condition;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a member knows of the members outside the log. None of it is stored, and a member of a
 * release that reports nothing appears as {@link Condition#PLAIN}.
 *
 * @param assessment the leader's, with this member's own disk as it is now
 * @param reports by member, including this one; complete only on the leader. A member whose process
 *     has exited appears as stopping
 */
public record MemberConditions(Assessment assessment, Map<Long, Condition> reports) {
  /** All is well, or nothing is known. */
  public static final MemberConditions NONE = new MemberConditions(Assessment.CLEAR, Map.of());

  public MemberConditions {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
  }

  /** What the member has said of itself. */
  public Condition report(long member) {
    return reports.getOrDefault(member, Condition.PLAIN);
  }
}
