package io.balsa.doctor;

import static io.balsa.doctor.Finding.Certainty.CERTAIN;
import static io.balsa.doctor.Finding.Severity.CRITICAL;
import static io.balsa.doctor.Finding.Severity.WARNING;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Explains the warnings about state machines.
 *
 * <p>At cluster version 3 every member runs each command, and one that does not return blocks it.
 * It may be skipped only if no member has finished it, so the advice depends on how far the other
 * members are.
 */
final class MachineChecks {
  static final String NAME = "machine-stuck";

  private static final String NO_RETURN = "a machine's command does not return";
  private static final String LOG_LINE = "\"machine is stuck\"";
  private static final String DANGER =
      "skipping a command that a member has finished makes the members diverge";

  private MachineChecks() {}

  /** Members that wait for the same command. */
  private record Stuck(String id, String text, List<Report> members) {}

  static List<Finding> stuck(ClusterFacts facts, Tools tools) {
    List<Finding> findings = new ArrayList<>();
    Map<Long, Stuck> byIndex = new TreeMap<>();
    for (Report report : facts.reports()) {
      for (Warning warning : report.warnings()) {
        if (warning.name().equals(NAME)) {
          // The member's own advice is left out, because it cannot know how far the others are.
          String text = warning.condition();
          switch (warning.kind()) {
            case "command" ->
                byIndex
                    .computeIfAbsent(
                        report.appliedIndex(),
                        first -> new Stuck(warning.command(), text, new ArrayList<>()))
                    .members()
                    .add(report);
            default -> findings.add(pastDeadline(facts.label(report), text));
          }
        }
      }
    }
    byIndex.forEach((index, stuck) -> findings.add(ofCommand(facts, stuck, index)));
    withoutLogin(facts).ifPresent(findings::add);
    return findings;
  }

  private static Finding pastDeadline(String member, String text) {
    return new Finding(
        WARNING,
        CERTAIN,
        NAME,
        Text.format(
            "%s: %s. It was refused and blocks nothing, but at four such threads a leader hands over",
            member, text),
        List.of(
            Step.todo(
                Text.format(
                    "Find %s in the log of %s: it shows where the code is", LOG_LINE, member)),
            Step.todo(
                "Fix the machine. If it is only slow, raise machine-timeout, and keep it below request-timeout"),
            Step.todo("Restart " + member + " to end the thread, unless it returns")));
  }

  /**
   * Of the members with these names, which lack an active machine or have only older versions of
   * it.
   */
  static Finding missing(Warning warning, String members, Tools tools) {
    return new Finding(
        WARNING,
        CERTAIN,
        warning.name(),
        members + ": " + warning.condition(),
        List.of(
            Step.todo(
                Text.format(
                    "Restart %s with the machine's code in the active version or a higher one: addMachine, or the settings machines and machine-class-path. Commands run only on a leader that has it",
                    members)),
            Step.todo(
                "If the machine is no longer used, delete its keys and timers instead: see "
                    + tools.machineRemoval())));
  }

  /** Timers are replicated, so the finding names no member. */
  static Finding parked(Warning warning, Tools tools) {
    List<String> machines = warning.machines().isEmpty() ? List.of("NAME") : warning.machines();
    return new Finding(
        WARNING, CERTAIN, warning.name(), warning.condition(), tools.unpark(machines));
  }

  private static Finding ofCommand(ClusterFacts facts, Stuck stuck, long appliedIndex) {
    String names = names(facts, stuck.members());
    List<Report> past =
        facts.reports().stream().filter(each -> each.appliedIndex() > appliedIndex).toList();
    if (!past.isEmpty()) {
      return finishedElsewhere(facts, names, stuck.text(), past);
    }
    List<Step> steps = new ArrayList<>();
    steps.add(findCode(facts.label(stuck.members().get(0))));
    List<Member> silent = facts.silent().stream().filter(member -> member.hasStarted()).toList();
    if (!silent.isEmpty()) {
      steps.add(
          Step.todo(
              Text.format(
                  "Start %s with unchanged settings, and diagnose again: %s",
                  SilenceChecks.labels(silent), DANGER)));
    }
    steps.addAll(skip(stuck.id()));
    return new Finding(
        CRITICAL,
        CERTAIN,
        NAME,
        Text.format("%s: %s, so all writes are blocked", names, stuck.text()),
        steps);
  }

  private static Finding finishedElsewhere(
      ClusterFacts facts, String names, String text, List<Report> past) {
    return new Finding(
        WARNING,
        CERTAIN,
        NAME,
        Text.format(
            "%s: %s, but %s %s past it",
            names, text, names(facts, past), past.size() == 1 ? "is" : "are"),
        List.of(
            Step.todo(
                Text.format(
                    "Restart %s with the same machine code as %s, and with skip-commands only if %2$s has skipped this command: %s",
                    names, facts.label(past.get(0)), DANGER)),
            Step.todo(
                "If a member gets stuck again, replace it: remove it, move its data directory aside and add it as a new member")));
  }

  /** Of members that need a user. Only their readiness probe answers, and it names no command. */
  private static Optional<Finding> withoutLogin(ClusterFacts facts) {
    List<String> stuck =
        facts.silences().stream()
            .filter(silence -> silence.cause() == Trouble.STUCK)
            .map(silence -> label(facts, silence.url()))
            .distinct()
            .toList();
    if (stuck.isEmpty()) {
      return Optional.empty();
    }
    String names = String.join(" and ", stuck);
    List<Report> past =
        facts.reports().stream()
            .filter(
                each ->
                    each.notReady().stream()
                        .noneMatch(reason -> reason.code().equals(NotReady.MACHINE_STUCK)))
            .toList();
    if (!past.isEmpty()) { // The login has waited for the entries before it.
      return Optional.of(finishedElsewhere(facts, names, NO_RETURN, past));
    }
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.todo(
            Text.format(
                "Find %s in the log of every member: it gives the command's ID, and where the code is",
                LOG_LINE)));
    steps.add(
        Step.todo(
            Text.format(
                "Unless all members log the same ID, only restart or replace the stuck ones: %s",
                DANGER)));
    steps.addAll(skip("ID"));
    return Optional.of(
        new Finding(
            CRITICAL,
            CERTAIN,
            NAME,
            Text.format("%s: %s, so writes and logins are blocked", names, NO_RETURN),
            steps));
  }

  private static String label(ClusterFacts facts, String url) {
    return facts.members().stream()
        .filter(member -> member.clientUrls().contains(url))
        .map(Member::label)
        .findFirst()
        .orElse(url);
  }

  private static Step findCode(String member) {
    return Step.todo(
        Text.format(
            "Find %s in the log of %s: it shows where the code is. Wait if it is only slow",
            LOG_LINE, member));
  }

  private static List<Step> skip(String id) {
    return List.of(
        Step.todo(
            Text.format(
                "Stop all members, then start them with skip-commands=%s. Keep any IDs that the setting already has",
                id)),
        Step.todo("Fix the machine, and remove the setting with the next rolling restart"));
  }

  private static String names(ClusterFacts facts, List<Report> members) {
    return members.stream().map(facts::label).sorted().collect(Collectors.joining(" and "));
  }
}
