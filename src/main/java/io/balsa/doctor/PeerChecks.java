package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Certainty.LIKELY;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Of members that run, and that the others cannot reach. */
final class PeerChecks {
  static final String VOTER_SILENT = "voter-silent";

  private PeerChecks() {}

  static List<Finding> expiredCertificates(ClusterFacts facts, Commands commands) {
    List<Finding> findings = new ArrayList<>();
    for (Member member : facts.members()) {
      trouble(facts, member.id())
          .filter(link -> Trouble.of(link.trouble()) == Trouble.CERTIFICATE)
          .ifPresent(
              link ->
                  findings.add(
                      SilenceChecks.expired(
                          member.label(), link.trouble(), SilenceChecks.severity(facts))));
    }
    return findings;
  }

  static List<Finding> unreachable(ClusterFacts facts, Commands commands) {
    List<Finding> findings = new ArrayList<>();
    for (Member member : facts.members()) {
      Optional<Report> report = facts.report(member);
      Optional<Link> link = trouble(facts, member.id());
      if (report.isPresent()
          && link.isPresent()
          && !ForeignChecks.isDisplaced(facts, member)
          && Trouble.of(link.get().trouble()) != Trouble.CERTIFICATE) {
        findings.add(unreachable(facts, member, report.get(), link.get()));
      }
    }
    return findings;
  }

  private static Finding unreachable(ClusterFacts facts, Member member, Report report, Link link) {
    String name = member.label();
    boolean isElsewhere =
        Trouble.of(link.trouble()) == Trouble.NOBODY
            && !report.listenPeerUrl().isEmpty()
            && !report.listenPeerUrl().equals(link.url());
    return isElsewhere
        ? new Finding(
            SilenceChecks.severity(facts),
            CERTAIN,
            "peer-url",
            Text.format(
                "%s has a wrong peer URL: its peers connect to %s, but it listens on %s",
                name, link.url(), report.listenPeerUrl()),
            List.of(
                Step.todo(
                    Text.format(
                        "Start %s with the right address instead of %s, %s",
                        name,
                        link.url(),
                        member.isManaged()
                            ? "in --initial-advertise-peer-urls"
                            : "both in --initial-advertise-peer-urls and in --initial-cluster"))))
        : new Finding(
            SilenceChecks.severity(facts),
            LIKELY,
            "peer-unreachable",
            Text.format(
                "%s is running, but its peers cannot reach it at %s: %s",
                name, link.url(), link.trouble()),
            List.of(
                Step.todo(
                    "Check for a firewall or network partition between the members, on the port of "
                        + link.url())));
  }

  /** Voters that some member is connected to, and that another one warns of all the same. */
  static List<Finding> unheardVoters(ClusterFacts facts, Commands commands) {
    List<Finding> findings = new ArrayList<>();
    for (Member member : facts.members()) {
      // One that does not answer at its client URL has a finding of SilenceChecks.
      boolean isRunning = facts.report(member).isPresent() || !member.hasStarted();
      List<Report> warners =
          facts.reports().stream().filter(report -> warnsOf(facts, report, member)).toList();
      if (isRunning && SilenceChecks.isConnected(facts, member) && !warners.isEmpty()) {
        findings.add(unheard(facts, member, warners));
      }
    }
    return findings;
  }

  /** A member that is cut off warns of all others, and has a finding of its own. */
  private static boolean warnsOf(ClusterFacts facts, Report report, Member member) {
    return !member.learner()
        && report.warnings().stream().anyMatch(warning -> warning.name().equals(VOTER_SILENT))
        && report.silent().stream().anyMatch(silent -> silent.id().equals(member.id()))
        && trouble(facts, report.id()).isEmpty();
  }

  private static Finding unheard(ClusterFacts facts, Member member, List<Report> warners) {
    String names = warners.stream().map(Report::name).collect(Collectors.joining(" and "));
    return new Finding(
        SilenceChecks.severity(facts),
        LIKELY,
        VOTER_SILENT,
        Text.format(
            "%s is running, but %s cannot exchange messages with it%s",
            member.label(), names, SilenceChecks.since(warners, member)),
        List.of(
            Step.todo(
                Text.format(
                    "Check the network between %s and %s, in both directions",
                    member.label(), names)),
            Step.todo(
                Text.format("If it works, read the log of %s, and restart it", member.label()))));
  }

  /** Why none of the others is connected to this member; empty if one is, or if none has tried. */
  private static Optional<Link> trouble(ClusterFacts facts, String id) {
    List<Link> links =
        facts.reports().stream()
            .flatMap(report -> report.links().stream())
            .filter(link -> link.id().equals(id))
            .toList();
    return links.stream().allMatch(link -> !link.trouble().isEmpty())
        ? links.stream().findFirst()
        : Optional.empty();
  }
}
