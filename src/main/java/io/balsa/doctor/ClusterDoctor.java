package io.balsa.doctor;

import io.balsa.doctor.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;

/** Judges a running cluster. */
public final class ClusterDoctor {
  /** Causes stand before what they cause. */
  private static final List<BiFunction<ClusterFacts, Commands, List<Finding>>> CAUSES =
      List.of(
          MachineChecks::stuck,
          SilenceChecks::nobodyAnswers,
          IdentityChecks::twoProcesses,
          IdentityChecks::otherCluster,
          ForeignChecks::foreignCluster,
          SilenceChecks::expiredCertificates,
          PeerChecks::expiredCertificates,
          MajorityCheck::lostMajority,
          SilenceChecks::waiting,
          PeerChecks::unreachable,
          DivergenceCheck::diverged,
          SilenceChecks::silentMembers,
          PeerChecks::unheardVoters,
          ConditionChecks::warnings,
          ConditionChecks::clocks,
          ConditionChecks::behind,
          ConditionChecks::versions);

  private static final List<BiFunction<ClusterFacts, Commands, List<Finding>>> EFFECTS =
      List.of(ConditionChecks::notReady);

  private ClusterDoctor() {}

  /** The problems, the worst first; none if the cluster is healthy. */
  public static List<Finding> judge(ClusterFacts facts, Commands given) {
    Commands commands = given.suiting(facts);
    List<Finding> findings = new ArrayList<>();
    // The other checks compare members with each other, and would give wrong advice.
    ForeignChecks.twoClusters(facts, commands).ifPresent(findings::add);
    findings.addAll(
        findings.isEmpty()
            ? run(CAUSES, facts, commands)
            : ConditionChecks.warnings(facts, commands));
    if (findings.stream().allMatch(finding -> finding.severity() == Severity.NOTICE)) {
      findings.addAll(run(EFFECTS, facts, commands));
    }
    findings.sort(Comparator.comparing(Finding::severity));
    return List.copyOf(findings);
  }

  private static List<Finding> run(
      List<BiFunction<ClusterFacts, Commands, List<Finding>>> checks,
      ClusterFacts facts,
      Commands commands) {
    List<Finding> findings = new ArrayList<>();
    checks.forEach(check -> findings.addAll(check.apply(facts, commands)));
    return findings;
  }
}
