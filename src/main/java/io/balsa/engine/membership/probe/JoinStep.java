package io.balsa.engine.membership.probe;

import io.balsa.engine.RecoveryRequest;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Optional;

/**
 * The next action for a process that is looking for its cluster. It is either another round of
 * probes, or a final decision such as "start as this member" or "refuse to start". A {@code
 * Joining} chooses each step, and its caller performs the IO.
 */
public sealed interface JoinStep {
  /** The file in the data directory that has the ids of {@link JoinStep.Refused#declined}. */
  String DECLINED_FILE = "declined";

  /**
   * The file in the folder {@code member} that keeps {@link JoinStep.ProbeRound#conflict} across
   * restarts.
   */
  String CONFLICT_FILE = "conflict";

  /**
   * The caller pauses, sends the question to all URLs in parallel, and returns one answer per URL.
   *
   * @param granting the identity under which this process responds to {@link JoinRequest}s from now
   *     on
   * @param waitingFor a line to log; empty for none
   * @param candidate a managed process's response to {@link PeerQuestion.Describe} from now on. The
   *     caller must store it, and then publish it, before sending the questions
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

  /** The data directory is a copy, so it must never run under its member ID again. */
  record Outdated(String reason) implements JoinStep {}

  /**
   * The cluster has forgotten this running member, including which of its proposals were applied.
   * So the member must restart from its directory before it enrolls again.
   */
  record Forgotten() implements JoinStep {}

  /**
   * The member stops, and turns its data or a newer backup into a new cluster.
   *
   * @param clusterVersion the new cluster's version, which all reachable instances support
   * @param backup the path of the backup to continue from; empty to continue from the member's log
   * @param members the IDs of the old cluster's members, which a backup does not record
   */
  record Recover(
      RecoveryRequest request, int clusterVersion, Optional<String> backup, List<Long> members)
      implements JoinStep {
    public Recover {
      members = List.copyOf(members);
    }
  }

  /**
   * The member's cluster was recovered or restored without it. The member stops, and joins the
   * successor cluster as a new member.
   *
   * @param url the address at which the successor has responded, which need not be a seed
   */
  record Replaced(long successor, String url) implements JoinStep {}

  /**
   * The process bootstraps a cluster of one voter from the backup that it has offered.
   *
   * @param clusterVersion the new cluster's version, which all reachable instances support
   */
  record Restore(Identity identity, BackupOffer backup, int clusterVersion) implements JoinStep {}

  /**
   * The process may start as this member.
   *
   * @param cluster a peer's description of the cluster; empty if the process already knows the
   *     members
   */
  record Admitted(Identity identity, Optional<ClusterDescription> cluster) implements JoinStep {}

  /**
   * The process must not start.
   *
   * @param declined the ID of a member that this data directory must never become, or of a cluster
   *     that it must never bootstrap; 0 for none. The caller stores it before exiting, because the
   *     peer that revealed the conflict may be down at the next start
   */
  record Refused(String reason, long declined) implements JoinStep {
    public Refused(String reason) {
      this(reason, 0);
    }
  }
}
