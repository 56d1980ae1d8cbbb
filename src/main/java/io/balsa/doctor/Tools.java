package io.balsa.doctor;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Writes the steps that depend on what the reader has: the command line, or only the JDK API. All
 * other steps must suit both readers, so they spell a setting as {@code name=value}.
 */
public sealed interface Tools permits Commands, JavaCalls {
  /** The same tools, directed at the member with this client URL. */
  Tools at(String url);

  /** The same tools, directed at a member that answers and is not this one, best the leader. */
  default Tools atOtherMember(ClusterFacts facts, String member) {
    Comparator<Report> isLeader =
        Comparator.comparing(report -> report.leader().equals(report.id()));
    return facts.reports().stream()
        .filter(report -> !report.id().equals(member) && !report.url().isEmpty())
        .max(isLeader)
        .map(report -> at(report.url()))
        .orElse(this);
  }

  Step remove(Member member);

  Step addLearner(Member member);

  Step promote(Member member);

  /** Keeps a stopped member's data under another name. */
  Step moveAside(String dataDir);

  /**
   * Turns the data of a stopped survivor into a cluster; empty if only the setting can do that.
   *
   * @param dataDir empty if it is unknown
   */
  Optional<Step> recover(String dataDir);

  /** Finds out why a member does not start. */
  Step explainFailedStart();

  /** Lists the parked timers of these machines, and retries or drops them. */
  List<Step> unpark(List<String> machines);

  /** Names what deletes the keys and timers of a machine. */
  String machineRemoval();
}
