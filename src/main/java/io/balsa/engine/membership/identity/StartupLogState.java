package io.balsa.engine.membership.identity;

import io.balsa.engine.LogSummary;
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
 * @param listedUrls the member's own peer URLs, as recorded in the log
 * @param service when the member last applied a write, and its restore and recovery settings when
 *     it last had a leader. Empty if it never had a leader, or if these facts are unknown
 * @param conflict the message stored by an earlier start that found a competing cluster, and so
 *     waited for an operator; empty if no start did
 */
public record StartupLogState(
    boolean knowsMembers,
    boolean isSoleVoter,
    EntryId last,
    List<String> listedUrls,
    LogSummary log,
    Optional<ServiceRecord> service,
    String conflict) {
  public StartupLogState {
    listedUrls = List.copyOf(listedUrls);
  }

  public long lastIndex() {
    return last.index();
  }
}
