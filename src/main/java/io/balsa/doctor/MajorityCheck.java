package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Severity.CRITICAL;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Of a cluster without a leader, in which too few voters are left to elect one. */
final class MajorityCheck {
  private MajorityCheck() {}

  static List<Finding> lostMajority(ClusterFacts facts, Commands commands) {
    List<Member> voters = facts.members().stream().filter(each -> !each.learner()).toList();
    List<Member> lost = voters.stream().filter(each -> isDown(facts, each)).toList();
    // Most instances of a managed cluster are learners, and they have the data too.
    List<Member> holders = facts.isManaged() ? facts.members() : voters;
    List<Report> survivors = holders.stream().flatMap(each -> facts.report(each).stream()).toList();
    boolean isMajorityLeft = 2 * (voters.size() - lost.size()) > voters.size();
    if (facts.serves() || survivors.isEmpty() || isMajorityLeft) {
      return List.of();
    }
    return List.of(
        new Finding(
            CRITICAL,
            CERTAIN,
            "majority-lost",
            Text.format(
                "Quorum is lost: %s of %d voters do not respond (%s), so writes are unavailable",
                lost.size(), voters.size(), SilenceChecks.labels(lost)),
            steps(facts, commands, voters, lost, survivors)));
  }

  private static boolean isDown(ClusterFacts facts, Member member) {
    // A managed member may run without a client URL.
    return facts.report(member).isEmpty()
        && !(member.isManaged() && SilenceChecks.isConnected(facts, member))
        && Trouble.of(facts.silence(member)) != Trouble.CERTIFICATE
        && !ForeignChecks.isDisplaced(facts, member);
  }

  private static List<Step> steps(
      ClusterFacts facts,
      Commands commands,
      List<Member> voters,
      List<Member> lost,
      List<Report> survivors) {
    Report furthest =
        survivors.stream().max(Comparator.comparingLong(Report::commitIndex)).orElseThrow();
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.todo(
            Text.format(
                "If they still have their data, start %s. Nothing is lost then, and no other step is needed",
                SilenceChecks.labels(lost))));
    steps.add(
        Step.todo(
            "If their data is permanently lost, make sure that they cannot restart, and stop "
                + String.join(" and ", survivors.stream().map(Report::name).toList())));
    steps.add(commands.recover(furthest.dataDir()));
    steps.add(Step.todo(Text.format("Start %s, and wait until it is ready", furthest.name())));
    if (facts.isManaged()) {
      steps.add(
          Step.todo(
              "Move the data directories of all other instances aside, and start them: they join as new members by themselves"));
      return steps;
    }
    for (Member member : voters) {
      if (!member.id().equals(furthest.id())) {
        steps.add(Step.todo(Text.format("Move the data directory of %s aside", member.label())));
        steps.addAll(commands.at(furthest.url()).join(member, List.of()));
      }
    }
    return steps;
  }
}
