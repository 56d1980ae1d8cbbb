package io.balsa.engine.membership.control;

import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.ChangeDecision;

/**
 * Describes the leader's next action in a cluster that adds and removes its members automatically.
 * The leader changes the Raft configuration, records a member's status in the log, or transfers
 * leadership.
 */
public sealed interface MembershipAction {
  /** Proposes a change of the members or their votes. */
  record Change(ChangeDecision.Propose proposal) implements MembershipAction {}

  /**
   * Proposes a roster entry that leaves the configuration unchanged, such as marking a learner
   * absent.
   */
  record MarkRoster(RosterEntry.Mark mark) implements MembershipAction {}

  /** Transfers leadership, because the leader is stopping. */
  record Transfer(long to) implements MembershipAction {}
}
