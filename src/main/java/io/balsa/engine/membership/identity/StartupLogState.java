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
 * @param isSoleVoter whether the member is the only voter at the end of its log. If so, no later
 *     entry can be committed without its disk
 * @param listedUrls the member's own peer URLs, as recorded in the log
 * @param service the record from when the member last had a leader; empty if it never had one, or
 *     does not know
 * @param conflict why an earlier start decided to wait for an operator; empty if no start did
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
