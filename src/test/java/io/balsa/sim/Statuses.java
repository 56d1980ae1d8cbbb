package io.balsa.sim;

import io.balsa.engine.request.Reply;
import io.balsa.sim.Conditions.Condition;
import io.balsa.sim.Conditions.Member;

/** Judges what the members of a {@link ManagedWorld} report: it must neither flatter nor alarm. */
final class Statuses {
  private final ManagedWorld world;
  private final Conditions conditions;

  Statuses(ManagedWorld world, Conditions conditions) {
    this.world = world;
    this.conditions = conditions;
  }

  /** Call it after a look at the conditions. */
  void judge() {
    if (conditions.ledNanos() >= world.moves.dueNanos()) {
      judgeTolerance(world.findLeader().orElseThrow());
    }
  }

  private void judgeTolerance(SimHost host) {
    int reported = host.engine().status().tolerance().failures();
    int atMost = conditions.spareVoters(each -> !hasLongFailed(each));
    Violation.unless(
        reported <= Math.max(0, atMost),
        "%s claims to tolerate %d failures, but the voters that work allow %d",
        host.name,
        reported,
        atMost);
    int atLeast = conditions.spareVoters(each -> each.condition == Condition.WELL);
    Violation.unless(
        conditions.unchangedNanos() < world.moves.dueNanos()
            || reported >= Math.max(Reply.Tolerance.NO_QUORUM, atLeast),
        "%s claims to tolerate only %d failures, but the voters that work allow %d",
        host.name,
        reported,
        atLeast);
  }

  private boolean hasLongFailed(Member member) {
    return member.condition.isFailed() && member.lastedNanos >= world.moves.dueNanos();
  }
}
