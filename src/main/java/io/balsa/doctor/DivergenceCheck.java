package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Severity.CRITICAL;

import io.balsa.data.Quorum;
import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds members whose state differs from that of the others. */
final class DivergenceCheck {
  private static final String NAME = "diverged";
  private static final String OLD_COPIES =
      "Most likely members were started from volume snapshots or other old copies of their data."
          + " Acknowledged writes may be missing, and fencing tokens may repeat";
  private static final String RUNBOOK =
      "the section \"Volumes were restored from snapshots\" of the runbook";

  private DivergenceCheck() {}

  static List<Finding> diverged(ClusterFacts facts, Tools tools) {
    List<Finding> findings = new ArrayList<>();
    for (Member member : facts.members()) {
      facts.reports().stream()
          .map(report -> report.hashes().diverged().get(member.id()))
          .filter(Objects::nonNull)
          .min(Long::compare)
          .ifPresent(index -> findings.add(ofMember(facts, tools, member, index)));
    }
    if (!findings.isEmpty() && !hasSoundMajority(facts)) {
      return List.of(
          facts.reports().stream().anyMatch(DivergenceCheck::isLogContradicted)
              ? contradictedWithoutSoundMajority(facts)
              : withoutSoundMajority(tools));
    }
    if (facts.reports().stream().anyMatch(report -> report.hashes().undecided())) {
      findings.add(withoutMajority(facts));
    }
    return findings;
  }

  /** Returns whether the member has left consensus, because the leader contradicts its log. */
  static boolean isLogContradicted(Report report) {
    return report.warnings().stream()
        .anyMatch(warning -> warning.name().equals(NAME) && warning.kind().equals("log"));
  }

  private static Finding contradictedWithoutSoundMajority(ClusterFacts facts) {
    List<Report> members =
        facts.reports().stream().filter(DivergenceCheck::isLogContradicted).toList();
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        Text.format(
            "Half of the voters or more have diverged, and reject client requests. The leader lacks entries that %s committed. %s",
            facts.labels(members), OLD_COPIES),
        List.of(
            Step.todo("Do not remove or empty any member"),
            Step.todo("Stop all writers, and follow " + RUNBOOK)));
  }

  /** Whether the voters that nobody reports as diverged are a majority. */
  private static boolean hasSoundMajority(ClusterFacts facts) {
    List<Member> voters = facts.members().stream().filter(member -> !member.learner()).toList();
    long sound =
        voters.stream()
            .filter(
                voter ->
                    facts.reports().stream()
                        .noneMatch(report -> report.hashes().diverged().containsKey(voter.id())))
            .count();
    return Quorum.isReached(sound, voters.size());
  }

  /** Their logs are the only record of the right state, so none of them may be emptied. */
  private static Finding withoutSoundMajority(Tools tools) {
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        "Half of the voters or more have diverged, and reject client requests. Most likely they"
            + " were restarted with a release or a state machine that replays the log differently",
        List.of(
            Step.todo("Do not remove or empty any member. Stop them, and copy each data directory"),
            Step.todo("Start them with the release and the code that they ran before"),
            Step.todo(
                "If that fails, restore a backup"
                    + tools
                        .recover("")
                        .map(step -> ", or accept the state of one member with " + step.text())
                        .orElse(
                            ": start all instances empty, with membership=managed and restore-from"))));
  }

  private static Finding ofMember(ClusterFacts facts, Tools tools, Member member, long index) {
    String dataDir = facts.report(member).map(Report::dataDir).orElse("DATA-DIR");
    List<Step> steps = new ArrayList<>();
    steps.add(Step.todo("Stop " + member.label()));
    steps.addAll(RejoinSteps.replace(facts, tools, member, List.of(dataDir)));
    if (facts.report(member).filter(DivergenceCheck::isLogContradicted).isPresent()) {
      return contradicted(member, index, steps);
    }
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        Text.format(
            "%s has diverged: its state differs from the majority's since index %d, and it"
                + " rejects client requests",
            member.label(), index),
        steps);
  }

  private static Finding contradicted(Member member, long index, List<Step> replacement) {
    Step choice =
        Step.todo(
            Text.format(
                "To keep the data of %s, or to raise the fencing tokens, follow %s. If you need neither, continue with the next step",
                member.label(), RUNBOOK));
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        Text.format(
            "%s has diverged: it has committed entries that the leader lacks, at index %d. It"
                + " rejects client requests, and is part of no quorum. %s",
            member.label(), index, OLD_COPIES),
        Stream.concat(Stream.of(choice), replacement.stream()).toList());
  }

  private static Finding withoutMajority(ClusterFacts facts) {
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        "The members have diverged: their state hashes differ, and no majority agrees on one",
        List.of(
            Step.todo("Stop all writers, and copy each member's data directory"),
            Step.todo(
                "Read the keys from each member with serializable reads, and choose the member"
                    + " whose data is correct"),
            Step.todo(
                "Replace the others, one at a time: remove the member, move its data directory aside and "
                    + (facts.isManaged() ? "start it again" : "add it as a new member"))));
  }
}
