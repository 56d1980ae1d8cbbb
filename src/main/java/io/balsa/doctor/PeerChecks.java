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

/** Of members that run, and that the others cannot reach. */
final class PeerChecks {
  private PeerChecks() {}

  static List<Finding> expiredCertificates(ClusterFacts facts, Commands commands) {
    List<Finding> findings = new ArrayList<>();
    for (Member member : facts.members()) {
      trouble(facts, member)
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
      Optional<Link> link = trouble(facts, member);
      if (report.isPresent()
          && link.isPresent()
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
                        "Start %s with the right address instead of %s, both in"
                            + " --initial-advertise-peer-urls and in --initial-cluster",
                        name, link.url()))))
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

  /** Why none of the others is connected to this member; empty if one is, or if none has tried. */
  private static Optional<Link> trouble(ClusterFacts facts, Member member) {
    List<Link> links =
        facts.reports().stream()
            .flatMap(report -> report.links().stream())
            .filter(link -> link.id().equals(member.id()))
            .toList();
    return links.stream().allMatch(link -> !link.trouble().isEmpty())
        ? links.stream().findFirst()
        : Optional.empty();
  }
}
