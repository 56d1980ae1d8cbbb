package io.balsa.engine.membership.control;

import static io.balsa.engine.membership.control.RuleContext.matching;

import io.balsa.data.Text;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.membership.FailureDomain;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.control.MemberTimers.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The leader's rules that keep the votes with members that work, and in different places. */
final class RedundancyRules {
  // A vote that has left a member for a fault must not return with each pause of that fault.
  private static final int RECOVERY_VOTER_TIMEOUTS = 10;

  private final RuleContext context;
  private final ManagedSettings settings;
  private final List<Long> voters;
  private final List<Long> steadySpares; // That work, and have kept up for a while.

  RedundancyRules(RuleContext context) {
    this.context = context;
    this.settings = context.settings;
    this.voters = context.voters;
    this.steadySpares = matching(context.spares, id -> context.works(id) && context.isSteady(id));
  }

  /** Any successor is better than none. */
  Optional<MembershipAction> replaceSilent() {
    return voters.stream()
        .filter(context::isLongSilent)
        .max(Comparator.comparingLong(id -> context.millis(State.SILENT, id)))
        .flatMap(
            id ->
                context.swap(id, context.spares, "which has been silent for " + context.timeout()));
  }

  /**
   * The successor must have been three times as prompt, during all the time in which the voter has
   * failed. So nothing moves among members that are about equally slow or full.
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
    // The raft loop hands an impaired leader's leadership to any voter that takes it.
    if (voter == context.self) {
      return voters.size() == 1;
    }
    // Beside a silent voter, a full one still commits deletes and renewals. The silent one goes
    // first, which never makes the quorum depend on an untried disk.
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
      case DISK_HUNG -> // It reports that after a third of the time.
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
   * Only while all voters work, and only if fewer of them share a zone afterwards, or as many and
   * fewer a node, so that it ends. The leader's vote need not move: a crowded place has another.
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
