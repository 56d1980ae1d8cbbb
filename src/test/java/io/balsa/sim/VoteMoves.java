package io.balsa.sim;

import io.balsa.engine.membership.Roster;
import io.balsa.raft.message.ConfState;
import io.balsa.sim.Conditions.Condition;
import io.balsa.sim.Conditions.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks how the leader of a {@link ManagedWorld} replaces voters. Each replacement must improve
 * the cluster, pick the best successor, and happen in time. A run therefore fails as soon as the
 * cluster misses a chance to protect its majority, whether or not another fault follows.
 */
final class VoteMoves {
  private static final long MARGIN_NANOS = 3 * Timeline.SECONDS;
  private static final int TRUST_VOTER_TIMEOUTS = 10;

  private final ManagedWorld world;
  private final Conditions conditions;

  VoteMoves(ManagedWorld world, Conditions conditions) {
    this.world = world;
    this.conditions = conditions;
  }

  /** Returns the time within which a leader must notice a member's condition. */
  long noticeNanos() {
    return world.voterTimeoutMillis * Timeline.MILLIS + MARGIN_NANOS;
  }

  /** Returns the time within which a leader must act on a member's condition. */
  long dueNanos() {
    return noticeNanos() + world.voterTimeoutMillis * Timeline.MILLIS / 2;
  }

  // ---- Moves that are made

  void judgeChange(ConfState before, ConfState after) {
    List<Member> promoted = conditions.of(without(after.voters(), before.voters()));
    List<Member> demoted = conditions.of(without(before.voters(), after.voters()));
    if (before.voters().isEmpty()) {
      return;
    }
    for (Member successor : promoted) {
      judgeSuccessor(successor, conditions.of(without(before.learners(), after.voters())));
    }
    if (promoted.size() == 1 && demoted.size() == 1 && !world.isStopping(demoted.get(0).id)) {
      judgeSwap(conditions.of(before.voters()), demoted.get(0), promoted.get(0));
    }
  }

  private void judgeSuccessor(Member successor, List<Member> passedOver) {
    long nanos = noticeNanos();
    if (conditions.ledNanos() >= nanos
        && (successor.is(Condition.FULL, nanos) || successor.is(Condition.HUNG, nanos))) {
      for (Member other : passedOver) {
        Violation.unless(
            !other.is(Condition.WELL, nanos) || world.isStopping(other.id),
            "a vote goes to %s, whose disk is %s, although %s works",
            successor.name,
            successor.condition,
            other.name);
      }
    }
  }

  /**
   * Checks that a swap improves the voters' health or spread. Each swap for spread reduces
   * crowding, so a vote cannot move back and forth.
   */
  private void judgeSwap(List<Member> voters, Member from, Member to) {
    boolean isNoBetter =
        from.untroubledNanos >= dueNanos()
            || (conditions.ledNanos() >= dueNanos()
                && from.is(Condition.FULL, dueNanos())
                && (to.is(Condition.FULL, dueNanos()) || to.is(Condition.HUNG, dueNanos())));
    Violation.unless(
        !isNoBetter || spreads(voters, from, to),
        "a vote moves without a gain, from %s (%s) to %s (%s)",
        from.name,
        from.condition,
        to.name,
        to.condition);
  }

  // ---- Moves that are due

  /** Checks that no change of voters is overdue. Call this after each {@link Conditions#look}. */
  void judgeDelay() {
    if (conditions.unchangedNanos() >= dueNanos()) {
      String due = due();
      Violation.unless(
          due.isEmpty(), "%s, for %d s", due, conditions.unchangedNanos() / Timeline.SECONDS);
    }
  }

  /** Describes the problem that a leader should fix now; empty if there is none. */
  String due() {
    ConfState configuration = world.votes.configuration();
    List<Member> voters = conditions.of(configuration.voters());
    List<Member> failed = voters.stream().filter(each -> each.condition.isFailed()).toList();
    List<Member> spares = well(conditions.of(configuration.learners()));
    int working = well(voters).size();
    if (configuration.isJoint() || working + failed.size() < voters.size()) {
      return "";
    }
    if (failed.isEmpty()) {
      return dueSpread(voters, spares.stream().filter(this::isTrusted).toList());
    }
    if (!spares.isEmpty()) {
      return "a vote stays with %s (%s), although %s works"
          .formatted(failed.get(0).name, failed.get(0).condition, spares.get(0).name);
    }
    boolean mayShrink =
        failed.stream().allMatch(this::hasLeft)
            && failed.size() > 1
            && working % 2 == 1
            && working >= Math.max(3, world.instancesMin);
    return mayShrink ? "votes stay with %s, which have stopped".formatted(names(failed)) : "";
  }

  /**
   * Returns whether a learner has been free of faults long enough to be used for spreading. The
   * wait keeps an intermittent fault from moving a vote back and forth.
   */
  private boolean isTrusted(Member spare) {
    long waitNanos = TRUST_VOTER_TIMEOUTS * world.voterTimeoutMillis * Timeline.MILLIS + dueNanos();
    return spare.troubledNanos < world.timeline.now() - waitNanos;
  }

  private boolean hasLeft(Member member) {
    Roster roster = world.votes.membership().roster();
    return member.condition == Condition.GONE
        && (roster.isAt(Roster.Stage.LEAVING, member.id)
            || roster.isAt(Roster.Stage.DISMISSED, member.id));
  }

  private static String dueSpread(List<Member> voters, List<Member> spares) {
    for (Member voter : voters) {
      for (Member spare : spares) {
        if (spreads(voters, voter, spare)) {
          return "the votes stay crowded: %s in %s/%s could go to %s in %s/%s"
              .formatted(voter.name, voter.zone, voter.node, spare.name, spare.zone, spare.node);
        }
      }
    }
    return "";
  }

  /** Whether a swap evens out the zones, or else the nodes at no cost to the zones. */
  private static boolean spreads(List<Member> voters, Member from, Member to) {
    long byZone = relief(voters, from, to, each -> each.zone);
    return byZone > 0 || (byZone == 0 && relief(voters, from, to, each -> each.node) > 0);
  }

  /**
   * Returns how many more of the other voters share a zone or node with {@code from} than with
   * {@code to}.
   */
  private static long relief(
      List<Member> voters, Member from, Member to, Function<Member, String> place) {
    if (place.apply(from).isEmpty() || place.apply(to).isEmpty()) {
      return 0;
    }
    List<String> others = voters.stream().filter(each -> each.id != from.id).map(place).toList();
    return others.stream().filter(place.apply(from)::equals).count()
        - others.stream().filter(place.apply(to)::equals).count();
  }

  private static List<Member> well(List<Member> members) {
    return members.stream().filter(each -> each.condition == Condition.WELL).toList();
  }

  private static String names(List<Member> members) {
    return members.stream().map(each -> each.name).collect(Collectors.joining(" and "));
  }

  private static List<Long> without(List<Long> ids, List<Long> others) {
    List<Long> rest = new ArrayList<>(ids);
    rest.removeAll(others);
    return rest;
  }
}
