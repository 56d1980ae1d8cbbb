package io.balsa.engine.membership.identity;

import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ServiceRecord;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes a member's stored log at startup. A restarting member compares this summary with its
 * peers' responses to decide whether it can safely start.
 *
 * @param knowsMembers whether the log lists the members; false until a new member has caught up
 * @param isSoleVoter whether the log's latest configuration makes this member the only voter. If
 *     so, the cluster cannot have committed an entry without this member
 * @param members the members in the log's latest configuration
 * @param service the stored facts by which the member decides whether to join a cluster that has
 *     replaced its own, such as the time of its last write. Empty if it never had a leader, or if
 *     these facts are unknown
 * @param serviceFailure why those facts cannot be read; empty if they were read or do not exist
 * @param conflict a message that asks the operator to choose between this member's cluster and one
 *     restored from its backup. It is stored so that the member keeps waiting after a restart.
 *     Empty if there is no such conflict
 */
public record StartupLogState(
    boolean knowsMembers,
    boolean isSoleVoter,
    EntryId last,
    List<MemberInfo> members,
    LogSummary log,
    Optional<ServiceRecord> service,
    String serviceFailure,
    String conflict) {
  public StartupLogState {
    members = List.copyOf(members);
  }

  /** Returns a member's peer URLs, as recorded in the log. */
  public List<String> listedUrls(long id) {
    return members.stream()
        .filter(member -> member.id() == id)
        .flatMap(member -> member.peerUrls().stream())
        .toList();
  }

  public long lastIndex() {
    return last.index();
  }
}
