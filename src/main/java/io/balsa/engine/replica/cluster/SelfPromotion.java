package io.balsa.engine.replica.cluster;

import io.balsa.engine.membership.ChangeDecision;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.control.Promotion;
import io.balsa.engine.replica.state.ReplicaState;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a learner that has caught up propose its own promotion to voter. It repeats the proposal
 * until it succeeds, and logs why the member is still a learner. {@link Promotion} decides when to
 * propose.
 */
public final class SelfPromotion {
  private static final Logger LOG = LoggerFactory.getLogger(SelfPromotion.class);

  private final ReplicaState state;
  private final Promotion promotion;
  private final Resend resend = new Resend();
  private boolean wasLearner;
  private String logged = "";

  public SelfPromotion(ReplicaState state) {
    this.state = state;
    this.promotion = new Promotion(state.options());
  }

  /** Proposes the promotion if it is due. A leader must be known. */
  public void propose(Consumer<ChangeDecision.Propose> proposals) {
    Membership membership = state.membership();
    if (!state.options().seeksPromotion
        || !membership.members().containsKey(state.self())
        || !state.isCaughtUp()) {
      return;
    }
    if (membership.isVoter(state.self())) {
      if (wasLearner) {
        wasLearner = false;
        LOG.info("promoted to voter member={}", Long.toHexString(state.self()));
      }
      return;
    }
    wasLearner = true;
    ChangeDecision changeDecision =
        promotion
            .decide(membership, state.cluster().version(), state.view().term(), state.nowNanos())
            .orElse(null);
    switch (changeDecision) {
      case ChangeDecision.Refuse refuse -> notPromoted(refuse.refusal().detail());
      case ChangeDecision.Propose proposal -> {
        if (resend.isDue(state)) {
          proposals.accept(proposal);
        }
      }
      case null -> state.nextTick().soon(); // This member lets other learners go first.
    }
  }

  /** Logs why this member is still a learner, unless the reason is unchanged. */
  public void notPromoted(String reason) {
    if (!reason.equals(logged)) {
      logged = reason;
      LOG.info("still a learner member={} reason=\"{}\"", Long.toHexString(state.self()), reason);
    }
  }
}
