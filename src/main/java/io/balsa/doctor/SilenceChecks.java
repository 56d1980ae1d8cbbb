package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Certainty.LIKELY;
import static io.balsa.doctor.Finding.Severity.CRITICAL;
import static io.balsa.doctor.Finding.Severity.WARNING;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Silence;
import io.balsa.doctor.Finding.Severity;
import io.balsa.doctor.Finding.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Of members that do not answer. */
final class SilenceChecks {
  private SilenceChecks() {}

  static List<Finding> nobodyAnswers(ClusterFacts facts, Commands commands) {
    if (!facts.reports().isEmpty()) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    for (Silence silence : facts.silences()) {
      if (Trouble.of(silence.reason()) == Trouble.STUCK) {
        continue;
      }
      String text = Text.format("%s %s", silence.url(), silence.reason());
      findings.add(
          Trouble.of(silence.reason()) == Trouble.CERTIFICATE
              ? expired("the member at " + silence.url(), silence.reason(), CRITICAL)
              : new Finding(
                  CRITICAL,
                  CERTAIN,
                  "no-answer",
                  text,
                  List.of(Step.todo("Start the members, or pass others with --endpoints"))));
    }
    return findings;
  }

  static List<Finding> waiting(ClusterFacts facts, Commands commands) {
    return facts.waiting().stream()
        .map(
            process ->
                new Finding(
                    severity(facts),
                    CERTAIN,
                    ClusterFacts.Waiting.NAME,
                    Text.format(
                        "%s at %s is waiting: %s", process.name(), process.url(), process.reason()),
                    List.of(
                        Step.todo(
                            "Resolve what it waits for. It then continues by itself, so do not add it as a member"))))
        .toList();
  }

  static List<Finding> expiredCertificates(ClusterFacts facts, Commands commands) {
    return facts.silent().stream()
        .filter(member -> trouble(facts, member) == Trouble.CERTIFICATE)
        .map(member -> expired(member.label(), facts.silence(member), severity(facts)))
        .toList();
  }

  static Finding expired(String subject, String reason, Severity severity) {
    return new Finding(
        severity,
        CERTAIN,
        "certificate-ended",
        subject + ": " + reason.replaceFirst("^.*(?=its certificate has expired)", ""),
        List.of(ConditionChecks.renew(subject)));
  }

  static List<Finding> silentMembers(ClusterFacts facts, Commands commands) {
    if (!MajorityCheck.lostMajority(facts, commands).isEmpty()) {
      return List.of();
    }
    return facts.silent().stream()
        .filter(member -> trouble(facts, member) != Trouble.CERTIFICATE)
        .filter(member -> trouble(facts, member) != Trouble.STUCK)
        .filter(member -> !ForeignChecks.isDisplaced(facts, member))
        // The leader soon marks it absent, and nothing depends on it.
        .filter(member -> !facts.isManaged() || !member.learner() || isConnected(facts, member))
        // One that has just started for the first time has not told its client URLs yet.
        .filter(member -> member.hasStarted() || !isConnected(facts, member))
        // One that waits to join cannot find members whose discovery is down.
        .filter(member -> member.hasStarted() || member.isManaged() || !lacksDiscovery(facts))
        .map(member -> silent(facts, member, commands))
        .toList();
  }

  private static boolean lacksDiscovery(ClusterFacts facts) {
    return facts.reports().stream()
        .flatMap(report -> report.warnings().stream())
        .anyMatch(warning -> warning.name().equals(ConditionChecks.NO_DISCOVERY));
  }

  private static Finding silent(ClusterFacts facts, Member member, Commands commands) {
    String name = member.label();
    if (!member.hasStarted() && !member.isManaged()) {
      return new Finding(
          severity(facts),
          CERTAIN,
          "never-started",
          name + " is a member, but has never started",
          List.of(
              Step.todo(
                  Text.format(
                      "Start %s with --initial-cluster-state existing. Or, if it is not needed:",
                      name)),
              commands.remove(member)));
    }
    String reason = facts.silence(member);
    Trouble trouble = trouble(facts, member);
    if (trouble == Trouble.HANGS) {
      return new Finding(
          severity(facts),
          LIKELY,
          "member-hangs",
          Text.format(
              "%s hangs: it accepts connections, but does not respond%s",
              name, since(facts.reports(), member)),
          List.of(
              Step.todo("Kill " + name + " (kill -9 if it does not exit)"),
              Step.todo("Start " + name)));
    }
    if (isConnected(facts, member)) {
      return new Finding(
          severity(facts),
          LIKELY,
          "client-url",
          Text.format(
              "%s is running, but not at its client URL: %s %s",
              name, String.join(", ", member.clientUrls()), reason),
          List.of(
              Step.todo(
                  Text.format(
                      "Start %s with the address that clients reach in --advertise-client-urls",
                      name))));
    }
    return new Finding(
        severity(facts),
        CERTAIN,
        "member-down",
        Text.format(
            "%s is down%s%s",
            name,
            member.hasStarted() ? ": " + String.join(", ", member.clientUrls()) + " " + reason : "",
            since(facts.reports(), member)),
        facts.isManaged()
            ? List.of(regainVote(facts, member))
            : List.of(
                Step.todo("Start " + name),
                Step.todo(
                    "If it exits again, check its data directory: "
                        + commands.balsa()
                        + " doctor DATA-DIR")));
  }

  private static Step regainVote(ClusterFacts facts, Member voter) {
    boolean hasSpare =
        facts.expected().stream()
            .anyMatch(each -> each.learner() && each.isManaged() && isConnected(facts, each));
    return Step.todo(
        hasSpare && facts.serves()
            ? "Wait: the leader gives its vote to a learner that has caught up, after --voter-timeout"
            : Text.format(
                "Start %s, or a spare instance: the leader then gives the vote to that one",
                voter.name()));
  }

  /**
   * The end of a finding's text. A member that has restarted knows less, so the earliest counts.
   */
  static String since(List<Report> reports, Member member) {
    return reports.stream()
        .flatMap(report -> report.silent().stream())
        .filter(silent -> silent.id().equals(member.id()) && silent.sinceMillis() > 0)
        .map(silent -> Instant.ofEpochSecond(silent.sinceMillis() / 1_000))
        .min(Comparator.naturalOrder())
        .map(since -> "; silent since " + since)
        .orElse("");
  }

  /** Whether another member is connected to this one. */
  static boolean isConnected(ClusterFacts facts, Member member) {
    return facts.reports().stream()
        .flatMap(report -> report.links().stream())
        .anyMatch(link -> link.id().equals(member.id()) && link.trouble().isEmpty());
  }

  static Trouble trouble(ClusterFacts facts, Member member) {
    return Trouble.of(facts.silence(member));
  }

  /** Of a problem that keeps one member or more from taking part. */
  static Severity severity(ClusterFacts facts) {
    return facts.serves() ? WARNING : CRITICAL;
  }

  static String labels(List<Member> members) {
    return members.stream().map(Member::label).collect(Collectors.joining(" and "));
  }
}
