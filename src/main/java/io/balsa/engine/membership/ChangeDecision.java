package io.balsa.engine.membership;

import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.request.Reply;
import io.balsa.raft.message.ConfChange;

/** What a member does with a wish to change the members. */
public sealed interface ChangeDecision {
  /** Send this to the leader. */
  record Propose(ConfChange change, Envelope.Change context) implements ChangeDecision {}

  /** Change nothing. */
  record Refuse(Reply.Refused refusal) implements ChangeDecision {
    public Refuse(Refusal refusal, String detail) {
      this(new Reply.Refused(refusal, detail));
    }
  }
}
