package io.balsa.engine.membership.recovery;

import io.balsa.data.Text;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinStep;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides what a member does when it discovers that its cluster has a successor. A successor is a
 * new cluster that an operator has built from the old cluster's backup, or from one surviving
 * member's data. The member can join the successor, stay in the old cluster, or wait for an
 * operator.
 *
 * <p>A member that joins stops using its own data, which may hold writes that the successor lacks.
 * So it joins only if it has no such writes, or if an operator has already agreed to lose them.
 *
 * @param isRecovered true if the successor was built from a surviving member, false if from a
 *     backup
 * @param advice instructions for the operator; empty if the member joins
 */
public record SuccessorCluster(
    ClusterDescription cluster, boolean isRecovered, Verdict verdict, String advice) {
  /** The possible decisions, the most cautious first. */
  public enum Verdict {
    /** The member does not serve until an operator has chosen a cluster. */
    WAIT,
    /**
     * The member stays, because its cluster was recovered by mistake and has accepted writes since.
     */
    STAY,
    /** The member joins the successor as a new member, and keeps its old files. */
    FOLLOW
  }

  /**
   * Describes the member that is looking for a successor cluster.
   *
   * @param clusterId the cluster ID that the members use among themselves
   * @param members IDs from the member's cluster. A cluster without a recorded lineage counts as a
   *     successor if it lists one of them as removed
   * @param service the record from when the member last had a leader; empty if it is not known
   */
  public record Predecessor(
      ManagedSettings settings,
      long clusterId,
      Collection<Long> members,
      LogSummary log,
      Optional<ServiceRecord> service) {}

  /**
   * Explains why the member does not join, which may be because its own cluster still has a leader.
   */
  public String whyNotFollowed() {
    return advice.isEmpty()
        ? choice(cluster, "which still has a leader", isRecovered, Optional.empty())
        : advice;
  }

  public static Optional<SuccessorCluster> find(Predecessor own, List<ClusterDescription> answers) {
    long wroteMillis =
        answers.stream()
            .filter(each -> each.clusterId() == own.clusterId())
            .flatMap(each -> each.pulse().log().stream())
            .map(LogSummary::wroteMillis)
            .reduce(own.log().wroteMillis(), Math::max);
    return answers.stream()
        .flatMap(cluster -> evaluate(own, wroteMillis, cluster).stream())
        .min(Comparator.comparing(SuccessorCluster::verdict));
  }

  private static Optional<SuccessorCluster> evaluate(
      Predecessor own, long wroteMillis, ClusterDescription cluster) {
    String token = own.settings().token();
    List<Lineage.Link> path = cluster.linksFrom(token, own.log().clusterId());
    if (path.isEmpty()) {
      // A member of the successor that has no state yet does not know the lineage, but its leader
      // does.
      return cluster.wasRecoveredFrom(token, own.clusterId(), own.members()) && cluster.hasState()
          ? Optional.of(new SuccessorCluster(cluster, true, Verdict.FOLLOW, ""))
          : Optional.empty();
    }
    Lineage.Link link = path.get(0);
    boolean isRecovered = link.recovery().isPresent();
    boolean hasNewerWrites = own.log().mayHaveWritesAfter(link);
    if (link.beganMillis() != 0 && wroteMillis > link.beganMillis()) {
      return Optional.of(
          new SuccessorCluster(
              cluster,
              isRecovered,
              isRecovered ? Verdict.STAY : Verdict.WAIT,
              choice(
                  cluster, "which has acknowledged writes since", isRecovered, Optional.empty())));
    }
    if (isRecovered || !hasNewerWrites || hasGainedRequest(own, path)) {
      return Optional.of(new SuccessorCluster(cluster, isRecovered, Verdict.FOLLOW, ""));
    }
    Optional<RestoreRequest> request =
        link.restore().filter(it -> it.untilMillis() != RestoreRequest.UNDATED && isNew(own, it));
    return Optional.of(
        new SuccessorCluster(
            cluster,
            false,
            Verdict.WAIT,
            choice(cluster, "and this member has newer writes than that backup", false, request)));
  }

  /**
   * Returns whether the member was given the successor's restore request after it last had a
   * leader. A request that was set all along is not a decision to discard this member's writes.
   */
  private static boolean hasGainedRequest(Predecessor own, List<Lineage.Link> path) {
    return own.settings()
        .restore()
        .filter(request -> isNew(own, request))
        .filter(request -> path.stream().anyMatch(link -> link.wasRequestedBy(request)))
        .isPresent();
  }

  private static boolean isNew(Predecessor own, RestoreRequest request) {
    return own.service()
        .filter(last -> last.restore().filter(request::isSame).isEmpty())
        .isPresent();
  }

  private static String choice(
      ClusterDescription cluster,
      String conflict,
      boolean isRecovered,
      Optional<RestoreRequest> request) {
    return Text.format(
        "cluster %x was %s from this member's cluster, %s; to continue with this member's data, stop all instances of cluster %1$x, keep their data directories, %srestart this instance, and %s; to continue with that cluster, %s",
        cluster.shownId(),
        isRecovered ? "recovered" : "restored",
        conflict,
        isRecovered
            ? ""
            : "delete the file member/"
                + JoinStep.CONFLICT_FILE
                + " from this data directory if it exists, ",
        ClusterChoice.TOKEN_STEPS,
        request
            .map(it -> "give this instance restore-from=" + it)
            .orElse(
                "stop this instance, move the contents of its data directory to a safe place, and start it"));
  }
}
