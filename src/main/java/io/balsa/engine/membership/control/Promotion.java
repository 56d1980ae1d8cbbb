package io.balsa.engine.membership.control;

import io.balsa.data.Refusal;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.membership.ChangeDecision;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.membership.Membership;
import io.balsa.raft.message.ConfChange;
import java.util.Optional;

/**
 * Decides when a learner proposes its own promotion to voter. A member that finds its cluster
 * through discovery joins as a learner, and asks to become a voter once it has caught up.
 *
 * <p>The settings may limit the number of voters. The learner then waits until its copy of the
 * member list shows a vacancy.
 *
 * <p>That copy may be stale, and other learners may see the same vacancy. So the proposal carries
 * the limit, and the leader counts the voters again. The leader's count is exact, because it
 * appends a configuration change only when all earlier changes are applied.
 *
 * <p>Each learner checks its own {@code max-voters}. If the learners have different values, the
 * highest value therefore takes effect.
 */
public final class Promotion {
  // This delay gives the learners that may lead enough time for three proposals.
  private static final long DEFER_NANOS = 5_000_000_000L;

  private final ReplicaOptions options;
  private long vacancyTerm; // The term in which a vacancy was last seen; 0 while there is none.
  private long vacancyNanos; // When the vacancy was first seen in that term.

  /** Creates the promotion rules for the member with these options. */
  public Promotion(ReplicaOptions options) {
    this.options = options;
  }

  /**
   * Decides whether this learner, which has caught up, proposes its promotion now.
   *
   * <p>If the number of voters is limited, a learner that is configured not to lead lets the other
   * learners go first. The proposal also identifies the configuration that had the vacancy.
   *
   * @return empty while this learner lets other learners go first
   */
  public Optional<ChangeDecision> decide(
      Membership membership, int clusterVersion, long term, long nowNanos) {
    int votersMax = options.votersMax;
    long basis = Envelope.Change.ANY_BASIS;
    if (votersMax > 0) {
      if (!ChangePlanner.hasVacancy(membership.confState().voters().size(), votersMax)) {
        vacancyTerm = 0;
        return refuse(limitReached(votersMax));
      }
      if (vacancyTerm != term) {
        vacancyTerm = term;
        vacancyNanos = nowNanos;
      }
      if (!options.mayLead && nowNanos - vacancyNanos < DEFER_NANOS) {
        return Optional.empty();
      }
      if (clusterVersion >= ClusterVersion.DEMOTION) {
        basis = membership.fingerprint();
      }
    }
    MemberInfo self = membership.members().get(options.self.id());
    return Optional.of(
        new ChangeDecision.Propose(
            ConfChange.of(ConfChange.OperationType.ADD_VOTER, self.id()),
            new Envelope.Change(self, false, votersMax, basis)));
  }

  private static Optional<ChangeDecision> refuse(String reason) {
    return Optional.of(new ChangeDecision.Refuse(Refusal.CONFLICT, reason));
  }

  static String limitReached(int votersMax) {
    return "the cluster has reached the limit on voters: " + votersMax;
  }
}
