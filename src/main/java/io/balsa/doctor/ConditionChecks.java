package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Certainty.LIKELY;
import static io.balsa.doctor.Finding.Certainty.POSSIBLE;
import static io.balsa.doctor.Finding.Severity.CRITICAL;
import static io.balsa.doctor.Finding.Severity.INFO;
import static io.balsa.doctor.Finding.Severity.NOTICE;
import static io.balsa.doctor.Finding.Severity.WARNING;

import io.balsa.data.ClockSkew;
import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Progress;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Severity;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Of members that answer. */
final class ConditionChecks {
  private static final long ENTRIES_BEHIND_MAX = 10_000;
  static final String NO_DISCOVERY = "no-discovery";
  private static final String IMPAIRED = "member-impaired";

  private static final String MORE_HEAP =
      "Delete keys and compact, or do a rolling restart with a larger heap (-Xmx) and, if set, a larger memory-budget-bytes";

  private ConditionChecks() {}

  /** What the members warn of themselves; one finding for those that warn of the same. */
  static List<Finding> warnings(ClusterFacts facts, Tools tools) {
    Map<Warning, List<Report>> warned = new LinkedHashMap<>();
    for (Report report : facts.reports()) {
      for (Warning warning : report.warnings()) {
        warned.computeIfAbsent(warning, none -> new ArrayList<>()).add(report);
      }
    }
    return warned.entrySet().stream()
        // The impaired member's own warning names the cause, and has the better steps.
        .sorted(Comparator.comparing(each -> each.getKey().name().equals(IMPAIRED)))
        .flatMap(each -> warning(facts, tools, each.getKey(), each.getValue()).stream())
        .toList();
  }

  private static Optional<Finding> warning(
      ClusterFacts facts, Tools tools, Warning warning, List<Report> members) {
    String names = facts.labels(members);
    Severity failed = 2 * members.size() > facts.expected().size() ? CRITICAL : WARNING;
    return switch (warning.name()) {
      case "disk-full" ->
          finding(
              failed,
              warning,
              names,
              Text.format(
                  "Free at least 256 MiB on the disk with %s. The member resumes automatically",
                  dataDirs(members)));
      case "over-quota" ->
          finding(
              failed,
              warning,
              names,
              "Delete keys, or do a rolling restart with quota-backend-bytes="
                  + 2 * members.get(0).quotaBytes());
      case "near-quota" ->
          finding(
              NOTICE,
              warning,
              names,
              "Delete keys, or do a rolling restart with quota-backend-bytes="
                  + 2 * members.get(0).quotaBytes());
      case "heap-full" -> finding(failed, warning, names, MORE_HEAP);
      case "heap-small" -> finding(NOTICE, warning, names, MORE_HEAP);
      case "diverged" -> Optional.empty(); // DivergenceCheck has the steps.
      case MajorityCheck.NO_QUORUM -> Optional.empty(); // MajorityCheck relays the advice.
      case "not-managed" ->
          finding(
              NOTICE,
              warning,
              names,
              "Finish the rolling restart with membership=managed. Until then, members are added and replaced by hand");
      case IMPAIRED ->
          finding(
              WARNING,
              warning,
              names,
              "Repair the member that is named, and keep its data directory. It counts as redundancy again once it has caught up");
      case "voters-share-node" ->
          finding(
              NOTICE,
              warning,
              names,
              "Start an instance on a node that has none, until three nodes have one. On Kubernetes, check that three nodes can take the pods");
      case "copy-voted" ->
          finding(
              CRITICAL,
              warning,
              names,
              "Compare the keys with the last backup from before that time, and repeat the writes that are missing. Never start an instance from a snapshot of its volume");
      case ForeignChecks.NAME -> Optional.empty();
      case PeerChecks.VOTER_SILENT -> Optional.empty(); // Each voter has a finding with the cause.
      case MachineChecks.NAME -> Optional.empty();
      case "machine-missing" -> Optional.of(MachineChecks.missing(warning, names, tools));
      case "machine-newer" ->
          finding(
              NOTICE,
              warning,
              names,
              "Finish the deployment: the new version becomes active when every member has it");
      case "machine-clock-ahead" ->
          finding(
              WARNING,
              warning,
              names,
              "Check the clock of "
                  + names
                  + ". If it is right, new timers fire after their delay, but now() stays ahead until the clock has caught up");
      case "machine-overloaded" ->
          finding(
              WARNING,
              warning,
              names,
              "A machine runs one command and one query at a time: shorten them, send fewer, or split the machine");
      case "timers-parked" -> Optional.of(MachineChecks.parked(warning, tools));
      case "bad-value" ->
          finding(
              WARNING,
              warning,
              names,
              "Read the reason in the application's log, and write a good value to the key. Until then, the observer of a single value keeps its last good value or waits to start, and the observer of a prefix gets the entry as bad");
      case "fsync-slow" ->
          finding(
              NOTICE, warning, names, "Use a faster or less busy disk for " + dataDirs(members));
      case "leader-pausing" ->
          finding(
              NOTICE,
              warning,
              names,
              "Raise the CPU limit of " + names + ", and check its GC pauses and swapping");
      case "address-unreachable" ->
          finding(
              WARNING,
              warning,
              names,
              "Restart each member that the warning names with initial-advertise-peer-urls set to an address at which the others reach it");
      case "certificate-ended" ->
          Optional.of(
              new Finding(
                  failed, CERTAIN, warning.name(), text(warning, names), List.of(renew(names))));
      case "certificate-ends" ->
          Optional.of(
              new Finding(
                  NOTICE, CERTAIN, warning.name(), text(warning, names), List.of(renew(names))));
      case NO_DISCOVERY ->
          finding(
              WARNING,
              warning,
              names,
              "Fix the cause: the member restarts Hazelcast automatically");
      // A cluster on a trusted network may have it for good, and its checks must stay green.
      case "peers-insecure" ->
          finding(
              INFO,
              warning,
              names,
              "Give all members the same cluster-secret, or certificates and https peer URLs, with"
                  + " a rolling restart. If one is under way, finish it");
      case "backup-overdue" -> finding(WARNING, warning, names, repairBackups(facts, warning));
      case "rolled-back" ->
          finding(
              WARNING,
              warning,
              names,
              "Stop all writers, keep every data directory and backup, and follow the warning's"
                  + " advice");
      case "backup-local" ->
          finding(
              NOTICE,
              warning,
              names,
              "Set backup-dir to storage that outlives the host, such as a shared volume, or copy each backup there");
      case "settings" ->
          finding(
              NOTICE,
              warning,
              names,
              "Follow the warning's advice. A change of settings takes a rolling restart");
      case "clocks-apart" -> Optional.empty(); // Looked at by ourselves, and a minute newer.
      default -> // Of a later release.
          finding(WARNING, warning, names, "Read the documentation of its release");
    };
  }

  private static String repairBackups(ClusterFacts facts, Warning warning) {
    return switch (facts.serves() ? warning.kind() : "") {
      case "bucket" ->
          "Check the bucket's name, region and endpoint, and the members' credentials and"
              + " permissions. Backups then resume by themselves, but changed environment variables"
              + " need a rolling restart";
      case "directory" ->
          "Check that backup-dir is mounted, writable and has room. Backups then resume by"
              + " themselves";
      default ->
          "Check that the cluster has a leader, and that the leader can write to its backup-dir."
              + " Backups then resume by themselves";
    };
  }

  private static Optional<Finding> finding(
      Severity severity, Warning warning, String names, String todo) {
    return Optional.of(
        new Finding(
            severity, CERTAIN, warning.name(), text(warning, names), List.of(Step.todo(todo))));
  }

  private static String text(Warning warning, String names) {
    return names + ": " + warning.detail();
  }

  private static String dataDirs(List<Report> members) {
    return members.stream().map(Report::dataDir).distinct().collect(Collectors.joining(" and "));
  }

  static Step renew(String subject) {
    return Step.todo(
        Text.format(
            "Replace the expiring certificate of %s, be it its own or a CA's. It reloads its files automatically",
            subject));
  }

  /** Compares the clocks of the members, and ours with them where that tells which one is wrong. */
  static List<Finding> clocks(ClusterFacts facts, Tools tools) {
    List<Report> known =
        facts.reports().stream().filter(each -> each.clockAheadMillis().isPresent()).toList();
    if (known.size() < 2) {
      return List.of();
    }
    long[] ahead =
        Stream.concat(Stream.of(0L), known.stream().map(each -> each.clockAheadMillis().get()))
            .mapToLong(Long::longValue)
            .sorted()
            .toArray();
    long usual = ahead[ahead.length / 2];
    boolean membersAgree =
        known.stream()
            .mapToLong(each -> each.clockAheadMillis().get())
            .allMatch(each -> !ClockSkew.isExcessive(each - known.get(0).clockAheadMillis().get()));
    return membersAgree
        ? List.of()
        : known.stream()
            .filter(each -> ClockSkew.isExcessive(each.clockAheadMillis().get() - usual))
            .map(each -> clock(facts.label(each), each.clockAheadMillis().get() - usual))
            .toList();
  }

  private static Finding clock(String member, long aheadMillis) {
    return new Finding(
        NOTICE,
        LIKELY,
        "clocks-apart",
        Text.format(
            "%s: its clock is %d s %s the others",
            member, Math.abs(aheadMillis) / 1_000, aheadMillis > 0 ? "ahead of" : "behind"),
        List.of(
            Step.todo(Text.format("Synchronize the clock on the host of %s with NTP", member))));
  }

  static List<Finding> behind(ClusterFacts facts, Tools tools) {
    List<Finding> findings = new ArrayList<>();
    facts
        .leader()
        .ifPresent(
            leader -> {
              for (Progress progress : leader.progress()) {
                long entries = leader.commitIndex() - progress.match();
                if (progress.recentActive() && entries > ENTRIES_BEHIND_MAX) {
                  findings.add(
                      new Finding(
                          NOTICE,
                          CERTAIN,
                          "behind",
                          Text.format(
                              "%s is %d entries behind the leader",
                              label(facts, progress.id()), entries),
                          List.of(
                              Step.todo(
                                  "Wait if it has just started. Otherwise check whether its disk,"
                                      + " CPU or network is slower than its peers'"))));
                }
              }
            });
    return findings;
  }

  private static String label(ClusterFacts facts, String id) {
    return facts.members().stream()
        .filter(member -> member.id().equals(id))
        .map(Member::label)
        .findFirst()
        .orElse(id);
  }

  static List<Finding> versions(ClusterFacts facts, Tools tools) {
    Map<String, List<String>> members = new TreeMap<>();
    for (Report report : facts.reports()) {
      members.computeIfAbsent(report.version(), none -> new ArrayList<>()).add(facts.label(report));
    }
    return members.size() < 2
        ? List.of()
        : List.of(
            new Finding(
                NOTICE,
                CERTAIN,
                "versions",
                "The members run different releases: "
                    + members.entrySet().stream()
                        .map(each -> String.join(" and ", each.getValue()) + " " + each.getKey())
                        .collect(Collectors.joining(", ")),
                List.of(Step.todo("Finish the rolling upgrade"))));
  }

  /**
   * Reports a managed cluster that is smaller than {@code min-instances}, as after a recovery. The
   * lowest value counts, because the members disagree during a rollout that changes the setting.
   */
  static List<Finding> tooFewInstances(ClusterFacts facts, Tools tools) {
    int count = facts.expected().size();
    return facts.reports().stream()
        .flatMap(report -> report.instancesMin().stream())
        .min(Comparator.naturalOrder())
        .filter(minimum -> facts.isManaged() && count < minimum)
        .map(
            minimum ->
                new Finding(
                    NOTICE,
                    CERTAIN,
                    "too-few-instances",
                    Text.format(
                        "The cluster has %d member%s, but min-instances is %d",
                        count, count == 1 ? "" : "s", minimum),
                    List.of(
                        Step.todo(
                            "Start the missing instances: they join by themselves. If you mean to run fewer, lower min-instances"))))
        .stream()
        .toList();
  }

  /** Only where nothing else explains it. */
  static List<Finding> notReady(ClusterFacts facts, Tools tools) {
    List<Finding> findings = new ArrayList<>();
    for (Report report : facts.reports()) {
      List<String> reasons =
          report.notReady().stream()
              .filter(
                  reason -> !reason.code().equals(NotReady.NOT_VOTER)) // A learner may stay one.
              .map(NotReady::text)
              .toList();
      if (!reasons.isEmpty()) {
        findings.add(
            new Finding(
                SilenceChecks.severity(facts),
                POSSIBLE,
                "not-ready",
                Text.format("%s is not ready: %s", facts.label(report), String.join("; ", reasons)),
                List.of(
                    Step.todo(
                        "Check again in a minute. If the problem persists, read the log of "
                            + facts.label(report)))));
      }
    }
    return findings;
  }
}
