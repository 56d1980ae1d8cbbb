package io.balsa.engine.membership.probe;

import io.balsa.engine.RecoveryRequest;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Optional;

/** What the caller of a {@code Joining} does next. */
public sealed interface JoinStep {
  /** The file in the data directory that has the ids of {@link JoinStep.Refused#declined}. */
  String DECLINED_FILE = "declined";

  /**
   * The file in the folder {@code member} that keeps {@link JoinStep.ProbeRound#conflict} across
   * restarts.
   */
  String CONFLICT_FILE = "conflict";

  /**
   * Wait for the pause, ask at all URLs at once, and come back with one answer for each.
   *
   * @param granting as whom this process answers {@link JoinRequest}s from now on
   * @param waitingFor a line for the log; empty for none
   * @param candidate what a managed process answers to {@link PeerQuestion.Describe} from now on.
   *     It must be kept, and then shown, before the questions are sent
   * @param needsOperator whether the line is a warning, because the wait is unlikely to end by
   *     itself
   * @param conflict why the member must not start until an operator has chosen a cluster, or empty.
   *     The caller stores it
   */
  record ProbeRound(
      long pauseMillis,
      PeerQuestion question,
      List<String> urls,
      long timeoutMillis,
      JoinGrants.Callee granting,
      String waitingFor,
      Optional<Candidate> candidate,
      boolean needsOperator,
      String conflict)
      implements JoinStep {
    public ProbeRound withCandidate(Candidate self) {
      return with(Optional.of(self), needsOperator, conflict);
    }

    public ProbeRound warningIf(boolean condition) {
      return with(candidate, condition, conflict);
    }

    public ProbeRound withConflict(String reason) {
      return with(candidate, /* isWarning= */ true, reason);
    }

    private ProbeRound with(Optional<Candidate> self, boolean isWarning, String reason) {
      return new ProbeRound(
          pauseMillis,
          question,
          urls,
          timeoutMillis,
          granting,
          waitingFor,
          self,
          isWarning,
          reason);
    }
  }

  /** The data directory is a copy, and its member must be disqualified. */
  record Outdated(String reason) implements JoinStep {}

  /**
   * The cluster has forgotten this running member, and with it which of its proposals were applied.
   * So the member must start again from its directory before it enrolls.
   */
  record Forgotten() implements JoinStep {}

  /**
   * The member stops, and turns its data into a cluster of its own.
   *
   * @param clusterVersion of that cluster, which the instances in sight know
   */
  record Recover(RecoveryRequest request, int clusterVersion) implements JoinStep {}

  /**
   * The member's cluster was recovered or restored without it. It stops, and joins that one as a
   * new member.
   */
  record Replaced(long successor) implements JoinStep {}

  /**
   * The process founds a cluster of one voter, from the backup that it has offered.
   *
   * @param clusterVersion of that cluster, which the instances in sight know
   */
  record Restore(Identity identity, BackupOffer backup, int clusterVersion) implements JoinStep {}

  /**
   * The process is this member.
   *
   * @param cluster empty if the process knows the members without it
   */
  record Admitted(Identity identity, Optional<ClusterDescription> cluster) implements JoinStep {}

  /**
   * The process must not start.
   *
   * @param declined the id of a member that this data directory must never be, or of a cluster that
   *     it must never found, which the caller stores before it ends: the witness may be down at the
   *     next start. 0 for none.
   */
  record Refused(String reason, long declined) implements JoinStep {
    public Refused(String reason) {
      this(reason, 0);
    }
  }
}
