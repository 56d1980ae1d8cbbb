package io.balsa.engine.membership.identity;

import io.balsa.engine.LogSummary;
import io.balsa.engine.ServiceRecord;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;

/**
 * What a member's log says at its start.
 *
 * @param knowsMembers false until a new member has caught up
 * @param isSoleVoter at the end of its log. Then no later entry can be committed without its disk
 * @param listedUrls its own peer URLs in the log
 * @param service empty if it has never had a leader, or does not know
 * @param conflict why an earlier start has decided to wait for an operator; empty if none has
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
