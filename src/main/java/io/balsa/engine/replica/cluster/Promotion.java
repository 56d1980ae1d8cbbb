package io.balsa.engine.replica.cluster;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.state.ReplicaState;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes that this member, a discovered learner, becomes a voter. With a limit on voters it
 * proposes nothing until its own state shows a vacancy, and a member that never leads lets the
 * others go first.
 *
 * <p>Many learners may see the same vacancy, or one that is already filled. So the proposal carries
 * the limit, and the leader refuses it if the voters have reached that. The leader's count is
 * exact: it appends a configuration change only when all earlier ones are applied.
 */
public final class Promotion {
  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
  // Enough for learners that may lead to propose three times.
  private static final long DEFER_NANOS = 5_000_000_000L;

  private final ReplicaState state;
  private final ClusterDuties cluster;
  private final Resend resend = new Resend();
  private long vacancyTerm; // In which it last saw a vacancy; 0 while there is none.
  private long vacancyNanos; // When it first saw the vacancy in that term.
  private boolean wasLearner;
  private String logged = "";

  public Promotion(ReplicaState state, ClusterDuties cluster) {
    this.state = state;
    this.cluster = cluster;
  }

  /** Proposes the promotion if it is due. A leader must be known. */
  public void propose(Consumer<Envelope.Change> proposals) {
    MemberInfo self = state.membership().members().get(state.self());
    if (!state.options().seeksPromotion || self == null || !state.isCaughtUp()) {
      return;
    }
    if (state.membership().isVoter(self.id())) {
      if (wasLearner) {
        wasLearner = false;
        LOG.info("promoted to voter member={}", Long.toHexString(self.id()));
      }
      return;
    }
    wasLearner = true;
    int votersMax = state.options().votersMax;
    if ((votersMax == 0 || mayFillVacancy(votersMax)) && resend.isDue(state)) {
      proposals.accept(new Envelope.Change(self, false, votersMax));
    }
  }

  private boolean mayFillVacancy(int votersMax) {
    if (state.membership().confState().voters().size() >= votersMax) {
      vacancyTerm = 0;
      notPromoted("the cluster has reached the limit on voters: " + votersMax);
      return false;
    }
    if (cluster.versionOf(state.view().leader()) == ClusterVersion.FIRST) {
      notPromoted("the leader has not reported a release that enforces the limit on voters");
      return false;
    }
    if (vacancyTerm != state.view().term()) {
      vacancyTerm = state.view().term();
      vacancyNanos = state.nowNanos();
    }
    return state.options().mayLead || state.nowNanos() - vacancyNanos >= DEFER_NANOS;
  }

  /** Logs why this member is still a learner, unless that was the last reason too. */
  public void notPromoted(String reason) {
    if (!reason.equals(logged)) {
      logged = reason;
      LOG.info("still a learner member={} reason=\"{}\"", Long.toHexString(state.self()), reason);
    }
  }
}
