package io.balsa.engine.membership.control;

import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.ChangeDecision;

/** What the leader of a managed cluster does next. */
public sealed interface MembershipAction {
  /** Proposes a change of the members or their votes. */
  record Change(ChangeDecision.Propose proposal) implements MembershipAction {}

  /** Proposes a step that changes no vote. */
  record MarkRoster(RosterEntry.Mark mark) implements MembershipAction {}

  /** Transfers leadership, because it stops. */
  record Transfer(long to) implements MembershipAction {}
}
