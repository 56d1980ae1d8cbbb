package io.balsa.engine.membership;

import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.request.Reply;
import io.balsa.raft.message.ConfChange;

/**
 * The outcome of planning a membership change: either a proposal to send to the leader, or a
 * refusal.
 */
public sealed interface ChangeDecision {
  /** The caller sends this change to the leader. */
  record Propose(ConfChange change, Envelope.Change context) implements ChangeDecision {}

  /** The request is refused, and nothing changes. */
  record Refuse(Reply.Refused refusal) implements ChangeDecision {
    public Refuse(Refusal refusal, String detail) {
      this(new Reply.Refused(refusal, detail));
    }
  }
}
