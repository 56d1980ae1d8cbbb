package io.balsa.engine.membership;

import io.balsa.engine.RosterEntry;

/** What the leader of a managed cluster does next. */
public sealed interface Move {
  /** Proposes a change of the members or their votes. */
  record Change(Decision.Propose proposal) implements Move {}

  /** Proposes a step that changes no vote. */
  record Note(RosterEntry.Mark mark) implements Move {}

  /** Transfers leadership, because it stops. */
  record Transfer(long to) implements Move {}
}
