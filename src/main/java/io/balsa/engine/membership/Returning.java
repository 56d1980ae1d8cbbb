package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.engine.RecoveryOrder;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What a managed member with data finds out before it starts. One without a log needs its cluster's
 * members. A sole voter needs nobody to commit, so no peer could stop it once it runs: it first
 * asks whether its directory is a copy. With an order to recover its cluster or to restore one, any
 * member first asks for a {@link Successor}: voters that return together could elect a leader
 * beside it. A member whose {@code recover} value is new since its last leader waits until it knows
 * the outcome of that recovery.
 */
final class Returning implements Joining {
  private final ManagedSettings settings;
  private final Identity identity;
  private final Holdings holdings;
  private final Candidate self;
  private final Survey survey;
  private final List<String> formerUrls; // The original of a copy may still run there.
  private List<String> sought = List.of(); // What discovery showed when the round began.
  // The conflict with a restored cluster. It remains while that cluster is unreachable.
  private String conflict;
  private boolean hasSeenAll; // Whether discovery worked when the round began.

  Returning(
      JoinSettings place,
      ManagedSettings settings,
      Identity identity,
      Holdings holdings,
      RandomGenerator random) {
    this.settings = settings;
    this.identity = identity;
    this.holdings = holdings;
    this.self = Candidate.of(place, settings, identity.memberId(), random.nextLong(), true);
    this.survey = new Survey(place);
    this.conflict = holdings.conflict();
    this.formerUrls =
        holdings.listedUrls().stream().filter(url -> !place.peerUrls().contains(url)).toList();
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, Sight sight, long nowNanos) {
    survey.take(answers, nowNanos);
    List<ClusterDescription> ours =
        survey.answers(ClusterDescription.class).stream()
            .filter(cluster -> cluster.clusterId() == identity.clusterId())
            .toList();
    Optional<RecoveryOrder> order =
        settings.recovery().filter(it -> it.clusterId() == identity.clusterId());
    boolean isLed = ours.stream().anyMatch(cluster -> cluster.pulse().isLed());
    Optional<Successor> successor = successor(order);
    if (successor.isPresent()) {
      Successor.Verdict verdict = successor.get().verdict();
      if (verdict == Successor.Verdict.FOLLOW && !isLed) {
        return new JoinStep.Replaced(successor.get().cluster().clusterId());
      }
      if (!successor.get().isRecovered()) {
        conflict = successor.get().whyNotFollowed();
      }
    }
    if (!conflict.isEmpty()) {
      return ask(answers, sight, "waiting for an operator: " + conflict).withConflict(conflict);
    }
    if (order.isPresent() && successor.isEmpty() && !isLed && mayBeReplaced(order.get(), ours)) {
      return awaitRecovery(order.get(), answers, sight);
    }
    boolean hasOrder = order.isPresent() || settings.restore().isPresent();
    if (!holdings.knowsMembers()) {
      return ours.isEmpty()
          ? ask(
              answers,
              sight,
              Text.format(
                  "waiting for a member of cluster %x, which has admitted this member%s",
                  identity.clusterId(),
                  isOverdue() ? "; if it is gone for good, " + Survivors.WAY_BACK : ""))
          : new JoinStep.Admitted(identity, Optional.of(ours.get(0)));
    }
    if (settings.isAlone() || (!holdings.isSoleVoter() && (!hasOrder || isLed))) {
      return new JoinStep.Admitted(identity, Optional.empty());
    }
    if (!holdings.isSoleVoter()) {
      return unlessInDoubt(
          unanswered(sight), answers, sight, "waiting for an instance that may have taken over: ");
    }
    for (ClusterDescription cluster : ours) {
      if (cluster.memberId() == identity.memberId()
          && (cluster.pulse().isLed() || cluster.pulse().last().index() >= holdings.lastIndex())) {
        return new JoinStep.Outdated(
            identity + " is running in another process: this data directory is a copy");
      }
      if (cluster.pulse().appliedIndex() > holdings.lastIndex()) {
        return new JoinStep.Outdated(
            Text.format(
                "member %x has applied entry %d, but this log ends at %d: the data directory is an old copy",
                cluster.memberId(), cluster.pulse().appliedIndex(), holdings.lastIndex()));
      }
    }
    if (survey.answers(Candidate.class).stream().anyMatch(self::givesWayTo)) {
      return ask(
          answers, sight, "waiting for another process, which has a copy of this data directory");
    }
    // It is an older copy, perhaps from before this member was the only voter.
    boolean hasRival = ours.stream().anyMatch(cluster -> cluster.memberId() == identity.memberId());
    return unlessInDoubt(
        hasRival
            ? Optional.of("another process runs as this member, without a leader")
            : unanswered(sight),
        answers,
        sight,
        "the only voter waits for an instance that may have newer data: ");
  }

  /**
   * Returns whether another member may have carried out this recovery already. Its successor may be
   * restarting, so silence proves nothing.
   */
  private boolean mayBeReplaced(RecoveryOrder order, List<ClusterDescription> ours) {
    boolean isNew = holdings.service().filter(service -> service.lacks(order)).isPresent();
    // The operator may have corrected the value only on other instances.
    boolean isSurvivor =
        order.survivor() == identity.memberId()
            || survey
                .recoveryOrders()
                .contains(
                    new RecoveryOrder(identity.clusterId(), identity.memberId(), holdings.last()));
    return isNew
        && !isSurvivor
        && holdings.knowsMembers()
        && !settings.isAlone()
        && ours.stream().noneMatch(member -> member.memberId() == order.survivor());
  }

  private JoinStep awaitRecovery(
      RecoveryOrder order, Map<String, PeerAnswer> answers, Sight sight) {
    String line =
        Text.format(
            "waiting for member %x, because the setting recover names it and it may have replaced this member's cluster; start that instance. Only if it is lost for good or has never recovered: to cancel the recovery, remove recover from all instances and restart them. If the recovered cluster has served, %s",
            order.survivor(), ClusterChoice.TOKEN_STEPS);
    return ask(answers, sight, answers.isEmpty() && survey.elapsedNanos() == 0 ? "" : line)
        .showing(
            self.reporting(
                new Candidate.StoredLog(identity.clusterId(), holdings.last(), holdings.log())));
  }

  /** The only voter's cluster has lost no majority, so it gives way only if a person says so. */
  private Optional<Successor> successor(Optional<RecoveryOrder> order) {
    List<Long> members =
        Stream.concat(Stream.of(identity.memberId()), order.stream().map(RecoveryOrder::survivor))
            .toList();
    return Successor.find(
            new Successor.Predecessor(
                settings, identity.clusterId(), members, holdings.log(), holdings.service()),
            survey.answers(ClusterDescription.class))
        .filter(it -> !it.isRecovered() || !holdings.isSoleVoter() || order.isPresent());
  }

  private JoinStep unlessInDoubt(
      Optional<String> doubt, Map<String, PeerAnswer> answers, Sight sight, String line) {
    // Not for ever: a learner that hangs must not keep a voter down.
    return doubt.isEmpty() || isOverdue()
        ? new JoinStep.Admitted(identity, Optional.empty())
        : ask(answers, sight, doubt.get().isEmpty() ? "" : line + doubt.get());
  }

  private boolean isOverdue() {
    return survey.elapsedNanos() / 1_000_000 >= settings.voterTimeoutMillis();
  }

  /** Why an instance may still turn out to have data. */
  private Optional<String> unanswered(Sight sight) {
    return hasSeenAll
        ? sought.stream()
            .flatMap(url -> survey.doubt(List.of(url)).stream())
            .map(PeerAnswer.None::detail)
            .findFirst()
        : Optional.of(sight.failure());
  }

  private JoinStep.Ask ask(Map<String, PeerAnswer> last, Sight sight, String line) {
    hasSeenAll = sight.failure().isEmpty();
    sought = DiscoveredJoining.urlsOf(sight.peers());
    List<String> urls = Stream.concat(sought.stream(), formerUrls.stream()).toList();
    long pauseMillis = last.isEmpty() && !urls.isEmpty() ? 0 : ManagedJoining.PAUSE_MILLIS;
    return survey
        .ask(pauseMillis, Survey.DESCRIBE, urls, JoinGrants.Callee.NOBODY, line)
        .showing(self)
        .warningIf(isOverdue());
  }
}
