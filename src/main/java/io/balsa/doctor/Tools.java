package io.balsa.doctor;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Phrases the repair steps that the doctor, Balsa's cluster diagnosis, recommends. A step such as
 * "remove this member" becomes a {@code balsa} command for users of the command line, and a method
 * call for users who have only the Java API.
 *
 * <p>The rest of the doctor's advice has one wording for both kinds of user. In that advice, write
 * a setting as {@code name=value}, not as a command-line flag.
 */
public sealed interface Tools permits Commands, JavaCalls {
  /** Returns tools whose steps address the member with this client URL. */
  Tools at(String url);

  /**
   * Returns tools whose steps address a reachable member other than {@code member}, preferably the
   * leader.
   */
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

  /** Returns the step that keeps a stopped member's data under another name. */
  Step moveAside(String dataDir);

  /**
   * Returns the step that turns a stopped survivor's data into a cluster, or empty if the user must
   * use a setting instead.
   *
   * @param dataDir the survivor's data directory; empty if it is unknown
   */
  Optional<Step> recover(String dataDir);

  /** Returns the step that shows why a member does not start. */
  Step explainFailedStart();

  /** Returns the steps that list the parked timers of these machines, and retry or drop them. */
  List<Step> unpark(List<String> machines);

  /** Returns the command or request that deletes a machine's keys and timers. */
  String machineRemoval();
}
