package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Severity.CRITICAL;
import static io.balsa.doctor.Finding.Severity.WARNING;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Of processes that are not who they should be. */
final class IdentityChecks {
  private IdentityChecks() {}

  /** Two votes under one id can elect two leaders, so that writes get lost. */
  static List<Finding> twoProcesses(ClusterFacts facts, Tools tools) {
    Map<String, List<Report>> processes = new LinkedHashMap<>();
    for (Report report : facts.reports()) {
      processes.computeIfAbsent(report.id(), id -> new ArrayList<>()).add(report);
    }
    List<Finding> findings = new ArrayList<>();
    for (List<Report> same : processes.values()) {
      if (same.size() > 1) {
        findings.add(twoProcesses(facts, same, tools));
      }
    }
    return findings;
  }

  private static Finding twoProcesses(ClusterFacts facts, List<Report> same, Tools tools) {
    String name = same.get(0).name();
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.todo(
            "Stop the processes at "
                + same.stream().map(Report::url).collect(Collectors.joining(" and "))));
    facts.members().stream()
        .filter(member -> member.id().equals(same.get(0).id()))
        .findFirst()
        .ifPresent(
            member ->
                steps.addAll(
                    RejoinSteps.replace(
                        facts, tools, member, same.stream().map(Report::dataDir).toList())));
    return new Finding(
        CRITICAL,
        CERTAIN,
        "two-processes",
        Text.format(
            "%d processes run as %s: %s",
            same.size(),
            name,
            same.stream()
                .map(report -> report.url() + " with " + report.dataDir())
                .collect(Collectors.joining(", "))),
        steps);
  }

  static List<Finding> otherCluster(ClusterFacts facts, Tools tools) {
    List<Finding> findings = new ArrayList<>();
    String expected = facts.reports().isEmpty() ? "" : facts.reports().get(0).clusterId();
    for (Report report : facts.reports()) {
      if (!report.clusterId().equals(expected)) {
        findings.add(
            new Finding(
                WARNING,
                CERTAIN,
                "other-cluster",
                Text.format(
                    "%s belongs to another cluster: %s, not %s",
                    report.url().isEmpty() ? facts.label(report) : report.url(),
                    report.clusterId(),
                    expected),
                List.of(
                    Step.todo("Check one cluster at a time: list only its members as endpoints"))));
      }
    }
    return findings;
  }
}
