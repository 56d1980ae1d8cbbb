package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What a managed member with data finds out before it starts. One without a log needs its cluster's
 * members. A sole voter needs nobody to commit, so no peer could stop it once it runs: it first
 * asks whether its directory is a copy.
 */
final class Returning implements Joining {
  private final ManagedSettings settings;
  private final Identity identity;
  private final Holdings holdings;
  private final Candidate self;
  private final Survey survey;
  private final List<String> formerUrls; // The original of a copy may still run there.
  private List<String> sought = List.of(); // What discovery showed when the round began.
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
    if (!holdings.knowsMembers()) {
      return ours.isEmpty()
          ? ask(
              answers,
              sight,
              Text.format(
                  "waiting for a member of cluster %x, which has admitted this one; if it is gone for good, empty the data directory",
                  identity.clusterId()))
          : new JoinStep.Admitted(identity, Optional.of(ours.get(0)));
    }
    if (!holdings.isSoleVoter() || settings.isAlone()) {
      return new JoinStep.Admitted(identity, Optional.empty());
    }
    for (ClusterDescription cluster : ours) {
      if (cluster.memberId() == identity.memberId() && cluster.pulse().isLed()) {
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
    Optional<String> doubt = doubt(ours, sight);
    // Not for ever: a learner that hangs must not keep the only voter down.
    boolean isOverdue = survey.elapsedNanos() / 1_000_000 >= settings.voterTimeoutMillis();
    return doubt.isEmpty() || isOverdue
        ? new JoinStep.Admitted(identity, Optional.empty())
        : ask(
            answers,
            sight,
            doubt.get().isEmpty()
                ? ""
                : "the only voter waits for an instance that may have newer data: " + doubt.get());
  }

  /** Why another instance may still turn out to have newer data. */
  private Optional<String> doubt(List<ClusterDescription> ours, Sight sight) {
    if (ours.stream().anyMatch(cluster -> cluster.memberId() == identity.memberId())) {
      // It is about to lead; or it is an older copy, from before this member was the only voter.
      return Optional.of("another process runs as this member, without a leader");
    }
    return hasSeenAll
        ? sought.stream()
            .flatMap(url -> survey.doubt(List.of(url)).stream())
            .map(PeerAnswer.None::detail)
            .findFirst()
        : Optional.of(sight.failure());
  }

  private JoinStep ask(Map<String, PeerAnswer> last, Sight sight, String line) {
    hasSeenAll = sight.failure().isEmpty();
    sought = DiscoveredJoining.urlsOf(sight.peers());
    List<String> urls = Stream.concat(sought.stream(), formerUrls.stream()).toList();
    long pauseMillis = last.isEmpty() && !urls.isEmpty() ? 0 : ManagedJoining.PAUSE_MILLIS;
    return survey
        .ask(pauseMillis, Survey.DESCRIBE, urls, JoinGrants.Callee.NOBODY, line)
        .showing(self);
  }
}
