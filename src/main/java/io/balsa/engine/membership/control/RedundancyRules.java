package io.balsa.engine.membership.control;

import static io.balsa.engine.membership.control.RuleContext.matching;

import io.balsa.data.Text;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.membership.FailureDomain;
import io.balsa.engine.membership.control.MemberTimers.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides how the leader maintains fault tolerance in a cluster with automatic membership ({@code
 * membership=managed}).
 *
 * <p>A learner replaces a voter that does not respond, lags behind, or has a full or hung disk.
 * Further learners are promoted up to the target number of voters. The voters are also spread over
 * availability zones and machines.
 *
 * <p>A majority of the voters must store each change. A voter with a full disk can still do that,
 * in reserved space, but a voter with a hung disk cannot.
 */
final class RedundancyRules {
  // A member that lost its vote to an intermittent fault must not regain it whenever the fault
  // pauses.
  private static final int RECOVERY_VOTER_TIMEOUTS = 10;

  private final RuleContext context;
  private final ManagedSettings settings;
  private final List<Long> voters;
  private final List<Long> steadySpares; // Healthy learners that have kept up for a while.

  RedundancyRules(RuleContext context) {
    this.context = context;
    this.settings = context.settings;
    this.voters = context.voters;
    this.steadySpares = matching(context.spares, id -> context.works(id) && context.isSteady(id));
  }

  /**
   * Replaces a voter that has been silent for {@code voter-timeout} with a caught-up learner. Even
   * a learner with a full disk is better than none.
   */
  Optional<MembershipAction> replaceSilent() {
    return voters.stream()
        .filter(context::isLongSilent)
        .max(Comparator.comparingLong(id -> context.millis(State.SILENT, id)))
        .flatMap(
            id ->
                context.swap(id, context.spares, "which has been silent for " + context.timeout()));
  }

  /**
   * Replaces a voter whose disk has been full or hung, or which has lagged, for {@code
   * voter-timeout}. Throughout that time, the successor must have been unimpaired, and within a
   * third of that lag. So no vote moves among members that are about equally slow or full.
   */
  Optional<MembershipAction> replaceImpaired() {
    if (!context.isQuorum(voters, context::canStore)) {
      return Optional.empty(); // The swap would wait in the log, and be stale when it took effect.
    }
    List<Long> successors =
        matching(
            context.spares,
            id -> context.millis(State.UNIMPAIRED, id) >= settings.voterTimeoutMillis());
    return voters.stream()
        .filter(this::mayReplace)
        .sorted(Comparator.comparing(context.now::impairment).reversed())
        .flatMap(
            id -> lastingImpairment(id).flatMap(why -> context.swap(id, successors, why)).stream())
        .findFirst();
  }

  private boolean mayReplace(long voter) {
    // An impaired leader first hands leadership to another voter, which the Raft loop arranges.
    if (voter == context.self) {
      return voters.size() == 1;
    }
    // If one voter is silent and another has a full disk, the latter still commits deletes and
    // renewals. Replace the silent voter first, so that the quorum never depends on an untried
    // disk.
    return voters.size() == 2 || context.isDispensable(voter);
  }

  /** Why the voter should lose its vote; empty unless it has failed for the voter timeout. */
  private Optional<String> lastingImpairment(long voter) {
    long timeoutMillis = settings.voterTimeoutMillis();
    long diskMillis = context.millis(State.BAD_DISK, voter);
    Impairment impairment = context.now.impairment(voter);
    return switch (impairment) {
      case NONE, SLOW, SILENT -> Optional.empty();
      case CATCHING_UP, LAGGING ->
          Optional.of("which lacks an entry that was committed " + context.timeout() + " ago");
      case DISK_FULL ->
          Optional.of("whose disk has been full for " + context.timeout())
              .filter(why -> diskMillis >= timeoutMillis);
      case DISK_HUNG -> // A member reports a hung disk only after a third of the timeout.
          Optional.of("whose disk has hung for " + context.timeout())
              .filter(why -> diskMillis >= timeoutMillis - timeoutMillis / 3);
    };
  }

  Optional<MembershipAction> grow() {
    int count = settings.promotions(voters.size(), steadySpares.size());
    if (count == 0 || !context.stays(context.self)) {
      return Optional.empty();
    }
    List<Long> after = new ArrayList<>(voters);
    for (int i = 0; i < count; i++) {
      after.add(
          context.best(matching(steadySpares, id -> !after.contains(id)), after).orElseThrow());
    }
    List<Long> promoted = after.subList(voters.size(), after.size());
    return Optional.of(
        context.change(
            Kind.PROMOTE,
            promoted,
            List.of(),
            "the voters went from %d to %d with %s; max-voters is %d",
            voters.size(),
            after.size(),
            context.labels(promoted),
            settings.voters()));
  }

  /**
   * Moves a vote out of a crowded zone or node, but only while all voters are healthy. Each swap
   * must improve the spread over zones, or keep it and improve the spread over nodes, so the swaps
   * come to an end. The leader's vote never needs to move, because a crowded zone or node has
   * another voter.
   */
  Optional<MembershipAction> spread() {
    if (matching(context.staying, context::works).size() < voters.size()) {
      return Optional.empty();
    }
    List<Long> successors = matching(steadySpares, this::isTrusted);
    Comparator<FailureDomain> crowding =
        FailureDomain.leastCrowdedBy(context.failureDomains(voters));
    return voters.stream()
        .filter(id -> id != context.self)
        .sorted(Comparator.comparing(context::failureDomain, crowding.reversed()))
        .flatMap(id -> spread(id, successors).stream())
        .findFirst();
  }

  private Optional<MembershipAction> spread(long voter, List<Long> successors) {
    FailureDomain domain = context.failureDomain(voter);
    List<FailureDomain> others = context.failureDomains(matching(voters, id -> id != voter));
    List<Long> byZone =
        matching(successors, id -> context.failureDomain(id).improvesZones(domain, others));
    if (!byZone.isEmpty()) {
      return context.swap(voter, byZone, crowded("zone " + domain.zone(), domain.inZone(others)));
    }
    List<Long> byNode =
        matching(successors, id -> context.failureDomain(id).improvesNodes(domain, others));
    return byNode.isEmpty()
        ? Optional.empty()
        : context.swap(voter, byNode, crowded("node " + domain.node(), domain.onNode(others)));
  }

  private String crowded(String place, long others) {
    return Text.format("because %s had %d of %d voters", place, others + 1, voters.size());
  }

  private boolean isTrusted(long learner) {
    long recoveredMillis = context.millis(State.RECOVERED, learner);
    return context.now.impairment(learner) == Impairment.NONE
        && (recoveredMillis < 0
            || recoveredMillis >= RECOVERY_VOTER_TIMEOUTS * settings.voterTimeoutMillis());
  }
}
