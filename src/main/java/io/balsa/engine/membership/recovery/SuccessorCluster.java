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
 * A cluster in sight that was restored or recovered from a member's own, and what that member does
 * about it. It gives its data up only if nothing is lost that a person has not given up already.
 *
 * @param advice for people; empty if it follows
 */
public record SuccessorCluster(
    ClusterDescription cluster, boolean isRecovered, Verdict verdict, String advice) {
  /** From the most cautious. */
  public enum Verdict {
    /** It does not serve until a person has decided. */
    WAIT,
    /** Its cluster was recovered by mistake, and has gone on. */
    STAY,
    /** It joins as a new member, and keeps its files. */
    FOLLOW
  }

  /**
   * The member that looks for one.
   *
   * @param clusterId by which the members know each other
   * @param members of which a cluster that has no lineage lists one as removed if it was recovered
   * @param service empty if it is not known
   */
  public record Predecessor(
      ManagedSettings settings,
      long clusterId,
      Collection<Long> members,
      LogSummary log,
      Optional<ServiceRecord> service) {}

  /** For a member that does not follow, also because its own cluster has a leader. */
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

  /** An order that was there all along is no decision against this member's writes. */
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
        "cluster %x was %s from this member's cluster, %s; to go on with this member's data, stop all instances of cluster %1$x, keep their data directories, %srestart this instance, and %s; to go on with that cluster, %s",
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
