package io.balsa.sim;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.sim.Conditions.Condition;
import io.balsa.sim.Conditions.Member;
import java.util.List;
import java.util.Optional;

/**
 * Checks the statuses that the members of a {@link ManagedWorld} report. A status must neither hide
 * a real problem nor raise a false alarm.
 */
final class Statuses {
  private final ManagedWorld world;
  private final Conditions conditions;

  Statuses(ManagedWorld world, Conditions conditions) {
    this.world = world;
    this.conditions = conditions;
  }

  /** The text of a warning, if the status has it. */
  static Optional<String> warning(Reply.MemberStatus status, String name) {
    return status.warnings().stream()
        .filter(each -> each.name().equals(name))
        .map(Warning::detail)
        .findFirst();
  }

  /** Checks all running members. Call this after {@link Conditions#look}. */
  void judge() {
    long dueNanos = world.moves.dueNanos();
    for (SimProcess process : world.running()) {
      Reply.MemberStatus status = process.engine.status();
      judgeAlarms(process, status);
      if (!conditions.isWell(process)) {
        continue;
      }
      if (conditions.unchangedNanos() >= dueNanos) {
        judgeTolerance(process.host.name, status);
        judgeImpairments(process.host.name, status);
        judgeNodes(process.host.name, status);
      } else if (conditions.ledNanos() >= dueNanos && process.engine.raft().isLeader()) {
        judgeFlattery(process.host.name, status);
      }
    }
  }

  /** Checks that no warning appears without a matching fault. */
  private void judgeAlarms(SimProcess process, Reply.MemberStatus status) {
    String name = process.host.name;
    forbidUnless(process.pausedUntil() > 0, name, status, Warning.LEADER_PAUSING);
    forbidUnless(conditions.hadWrongAddress(), name, status, Warning.ADDRESS_UNREACHABLE);
    forbidUnless(conditions.hadTrouble(), name, status, Warning.MEMBER_IMPAIRED);
    forbidUnless(conditions.hadCriticalNode(), name, status, Warning.VOTERS_SHARE_NODE);
  }

  private void judgeFlattery(String name, Reply.MemberStatus status) {
    long dueNanos = world.moves.dueNanos();
    int atMost =
        conditions.spareVoters(each -> !each.condition.isFailed() || each.lastedNanos < dueNanos);
    Violation.unless(
        status.tolerance().failures() <= Math.max(0, atMost),
        "%s claims to tolerate %d failures, but the voters that work allow %d",
        name,
        status.tolerance().failures(),
        atMost);
  }

  private void judgeTolerance(String name, Reply.MemberStatus status) {
    judgeFlattery(name, status);
    int atLeast = conditions.spareVoters(each -> each.condition == Condition.WELL);
    Violation.unless(
        status.tolerance().failures() >= atLeast,
        "%s claims to tolerate only %d failures, but the voters that work allow %d",
        name,
        status.tolerance().failures(),
        atLeast);
  }

  private void judgeImpairments(String name, Reply.MemberStatus status) {
    List<Member> members = conditions.all();
    for (Member member : members) {
      Violation.unless(
          (member.condition != Condition.FULL && member.condition != Condition.HUNG)
              || !member.knowsLeader()
              || warning(status, Warning.MEMBER_IMPAIRED).orElse("").contains(member.name),
          "%s does not warn that the disk of %s is %s",
          name,
          member.name,
          member.condition);
    }
    boolean isAnyInDoubt =
        members.stream()
            .anyMatch(each -> each.condition != Condition.WELL && each.condition != Condition.GONE);
    forbidUnless(isAnyInDoubt, name, status, Warning.MEMBER_IMPAIRED);
  }

  private void judgeNodes(String name, Reply.MemberStatus status) {
    forbidUnless(
        conditions.criticalNode(any -> true).isPresent(), name, status, Warning.VOTERS_SHARE_NODE);
    Optional<String> node = conditions.criticalNode(each -> each.condition != Condition.GONE);
    Violation.unless(
        node.isEmpty()
            || conditions.unchangedNanos() < 2 * world.moves.noticeNanos()
            || warning(status, Warning.VOTERS_SHARE_NODE).isPresent(),
        "%s does not warn that the quorum depends on node %s",
        name,
        node.orElse(""));
  }

  private static void forbidUnless(
      boolean hasCause, String name, Reply.MemberStatus status, String warning) {
    Optional<String> text = warning(status, warning);
    Violation.unless(
        hasCause || text.isEmpty(), "%s warns without a cause: %s", name, text.orElse(""));
  }
}
