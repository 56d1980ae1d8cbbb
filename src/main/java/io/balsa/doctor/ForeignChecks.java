package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Severity.CRITICAL;

import io.balsa.data.ClusterChoice;
import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Foreign;
import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Diagnoses two separate clusters whose members try to connect to each other and are refused. This
 * happens when a peer URL points to the wrong cluster, or when the same initial members have
 * bootstrapped twice.
 */
final class ForeignChecks {
  static final String NAME = "foreign-cluster";

  private static final String FOUNDED_TWICE =
      ". The same founders have founded twice: there are two histories, whose members"
          + " refuse each other";

  private ForeignChecks() {}

  /**
   * Reports the conflict when members of both clusters have responded to the doctor. Clusters that
   * are not in contact with each other are ignored.
   */
  static Optional<Finding> twoClusters(ClusterFacts facts, Tools tools) {
    List<List<Report>> all = clusters(facts.reports());
    List<List<Report>> clusters =
        all.stream()
            .filter(one -> all.stream().anyMatch(other -> areInContact(one, other)))
            .toList();
    if (clusters.isEmpty()) {
      return Optional.empty();
    }
    boolean isFoundedTwice =
        clusters.stream().map(cluster -> cluster.get(0).peerClusterId()).distinct().count()
            < clusters.size();
    return Optional.of(
        new Finding(
            CRITICAL,
            CERTAIN,
            "two-clusters",
            Text.format(
                "%d clusters are running, which share neither data nor locks: %s%s",
                clusters.size(),
                clusters.stream().map(ForeignChecks::describe).collect(Collectors.joining("; ")),
                isFoundedTwice ? FOUNDED_TWICE : ""),
            remedy(facts, isFoundedTwice)));
  }

  /** Reports evidence of another cluster when only one cluster has responded to the doctor. */
  static List<Finding> foreignCluster(ClusterFacts facts, Tools tools) {
    List<Foreign> foreign =
        facts.reports().stream().flatMap(report -> report.foreign().stream()).distinct().toList();
    List<String> evidence = new ArrayList<>();
    for (Member member : facts.members()) {
      if (isDisplaced(facts, member)) {
        evidence.add(Text.format("the address of %s answers for another cluster", member.label()));
      }
    }
    for (Foreign member : foreign) {
      evidence.add(
          Text.format(
              "%s of cluster %s was in contact with this cluster in the last 30 s",
              member.name().isEmpty() ? "a member" : member.name(), member.peerClusterId()));
    }
    if (evidence.isEmpty()) {
      return List.of();
    }
    String own = facts.reports().get(0).peerClusterId();
    boolean isFoundedTwice = foreign.stream().anyMatch(each -> each.peerClusterId().equals(own));
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.todo(
            "If you have just stopped it, check again in 30 s. Otherwise compare the clusters: diagnose again, with members of both as endpoints"));
    steps.addAll(remedy(facts, isFoundedTwice));
    return List.of(
        new Finding(
            isFoundedTwice ? CRITICAL : SilenceChecks.severity(facts),
            CERTAIN,
            NAME,
            Text.format(
                "Another cluster is running, which shares neither data nor locks with this cluster: %s%s",
                String.join("; ", evidence), isFoundedTwice ? FOUNDED_TWICE : ""),
            steps));
  }

  /** Whether a process of another cluster runs in the place of this member. */
  static boolean isDisplaced(ClusterFacts facts, Member member) {
    if (member.isGone() || SilenceChecks.isConnected(facts, member)) {
      return false;
    }
    return facts.reports().stream()
        .anyMatch(
            report ->
                links(report, member.id()).anyMatch(ForeignChecks::isRefused)
                    || (facts.report(member).isEmpty()
                        && !member.isManaged() // A managed member's name proves nothing.
                        && report.foreign().stream()
                            .anyMatch(foreign -> foreign.name().equals(member.label()))));
  }

  /**
   * Returns the repair steps. None is a ready-made command, because only an operator can decide
   * which writes may be lost.
   */
  private static List<Step> remedy(ClusterFacts facts, boolean isFoundedTwice) {
    List<Step> steps = new ArrayList<>();
    if (!isFoundedTwice) {
      steps.add(
          Step.todo(
              "If the clusters are meant to be separate, correct the peer URLs that lead from one to the other. No other step is needed then"));
    }
    Stream.of(
            "Choose the cluster to keep. Writes to any other are lost, so first copy the keys that you need",
            "Stop all writers, including jobs and lock holders. Otherwise they resume as soon as one cluster stops, and may get fencing tokens that are too low",
            "Stop the members of the other clusters",
            "Move their data directories aside",
            "If the cluster that you keep has no quorum without them, diagnose it again: that gives the steps to recover it")
        .map(Step::todo)
        .forEach(steps::add);
    steps.add(
        Step.todo(
            "If another cluster has a higher revision than the cluster that you keep, "
                + ClusterChoice.TOKEN_STEPS));
    if (facts.isManaged()) {
      steps.add(
          Step.todo(
              "Start the stopped instances with membership=managed: they join as new members by themselves"));
    } else {
      Stream.of(
              "Add each stopped member as a new one: remove it if it is listed, then add it as a learner",
              "Start it with " + RejoinSteps.AS_EXISTING + ", and promote it")
          .map(Step::todo)
          .forEach(steps::add);
    }
    steps.add(Step.todo("Start the writers again"));
    return steps;
  }

  private static String describe(List<Report> cluster) {
    return Text.format(
        "cluster %s at revision %d%s, with %s",
        cluster.get(0).clusterId(),
        cluster.stream().mapToLong(Report::revision).max().orElseThrow(),
        cluster.stream().allMatch(report -> report.leader().isEmpty()) ? " without a leader" : "",
        cluster.stream()
            .map(
                report ->
                    Text.format(
                        "%s (%s)",
                        report.name(), report.url().isEmpty() ? report.id() : report.url()))
            .collect(Collectors.joining(" and ")));
  }

  /**
   * Groups the reports by cluster. IDs alone are not enough, because the same initial members get
   * the same ID if they bootstrap twice.
   */
  static List<List<Report>> clusters(List<Report> reports) {
    List<List<Report>> clusters = new ArrayList<>();
    for (Report report : reports) {
      clusters.stream()
          .filter(cluster -> cluster.stream().noneMatch(other -> areApart(report, other)))
          .findFirst()
          .ifPresentOrElse(
              cluster -> cluster.add(report), () -> clusters.add(new ArrayList<>(List.of(report))));
    }
    return clusters;
  }

  private static boolean areApart(Report one, Report other) {
    if (!one.peerClusterId().equals(other.peerClusterId())) {
      return true;
    }
    // After a repair, a new member has the name of a foreign member that is still being reported.
    boolean areConnected = isConnected(one, other) || isConnected(other, one);
    return !areConnected && (reportsAsForeign(one, other) || reportsAsForeign(other, one));
  }

  private static boolean areInContact(List<Report> one, List<Report> other) {
    return !one.equals(other)
        && one.stream()
            .anyMatch(
                first ->
                    other.stream()
                        .anyMatch(
                            second ->
                                reportsAsForeign(first, second)
                                    || reportsAsForeign(second, first)));
  }

  /** Returns whether the report shows contact with the candidate as a member of another cluster. */
  private static boolean reportsAsForeign(Report report, Report candidate) {
    return report.foreign().contains(new Foreign(candidate.peerClusterId(), candidate.name()));
  }

  private static boolean isConnected(Report from, Report to) {
    return links(from, to.id()).anyMatch(link -> link.trouble().isEmpty());
  }

  private static boolean isRefused(Link link) {
    return link.cause() == Trouble.FOREIGN;
  }

  private static Stream<Link> links(Report from, String id) {
    return from.links().stream().filter(link -> link.id().equals(id));
  }
}
