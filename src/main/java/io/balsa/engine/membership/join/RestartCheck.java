package io.balsa.engine.membership.join;

import io.balsa.data.Text;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.identity.StartupLogState;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.engine.membership.recovery.ClusterChoice;
import io.balsa.engine.membership.recovery.SuccessorCluster;
import io.balsa.engine.membership.recovery.Survivors;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides whether a member with {@code membership=managed} can safely restart from its existing
 * data. Most members start at once. In these cases, the member probes its peers first:
 *
 * <ul>
 *   <li>Its log is still empty, so it must fetch the member list.
 *   <li>It is the only voter. Its data directory might be an old copy or a clone. A sole voter
 *       commits alone, so no peer could stop it once it runs. It therefore looks for signs of a
 *       copy before it starts.
 *   <li>It has the setting {@code recover} or {@code restore-from}. With these settings, an
 *       operator replaces a failed cluster with a new one, built from a surviving member or from a
 *       backup. The member looks for that {@link SuccessorCluster}. Without this check, old voters
 *       that restart together could elect a competing leader.
 * </ul>
 *
 * <p>A {@code recover} setting needs more care if it was added or changed after the member last had
 * a leader. The operator has then asked for a new cluster, which may exist even if it does not
 * respond. So the member waits until it knows whether that cluster was created.
 */
final class RestartCheck implements Joining {
  private final ManagedSettings settings;
  private final Identity identity;
  private final StartupLogState logState;
  private final Candidate self;
  private final ProbeTracker probes;
  // If this directory is a copy, the original member may still be running at these URLs.
  private final List<String> formerUrls;
  private List<String> discoveredUrls = List.of(); // What discovery showed when the round began.
  // The conflict with a restored cluster. It remains while that cluster is unreachable.
  private String conflict;
  private boolean didDiscoveryWork; // Whether discovery worked when the round began.

  RestartCheck(
      JoinSettings joinSettings,
      ManagedSettings settings,
      Identity identity,
      StartupLogState logState,
      RandomGenerator random) {
    this.settings = settings;
    this.identity = identity;
    this.logState = logState;
    this.self = Candidate.of(joinSettings, settings, identity.memberId(), random.nextLong(), true);
    this.probes = new ProbeTracker(joinSettings);
    this.conflict = logState.conflict();
    this.formerUrls =
        logState.listedUrls().stream()
            .filter(url -> !joinSettings.peerUrls().contains(url))
            .toList();
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    probes.recordRound(answers, nowNanos);
    List<ClusterDescription> ours =
        probes.answers(ClusterDescription.class).stream()
            .filter(cluster -> cluster.clusterId() == identity.clusterId())
            .toList();
    Optional<RecoveryRequest> request =
        settings.recovery().filter(it -> it.clusterId() == identity.clusterId());
    boolean isLed = ours.stream().anyMatch(cluster -> cluster.pulse().isLed());
    Optional<SuccessorCluster> successorCluster = successorCluster(request);
    if (successorCluster.isPresent()) {
      SuccessorCluster.Verdict verdict = successorCluster.get().verdict();
      if (verdict == SuccessorCluster.Verdict.FOLLOW && !isLed) {
        return new JoinStep.Replaced(successorCluster.get().cluster().clusterId());
      }
      if (!successorCluster.get().isRecovered()) {
        conflict = successorCluster.get().whyNotFollowed();
      }
    }
    if (!conflict.isEmpty()) {
      return probe(answers, discovered, "waiting for an operator: " + conflict)
          .withConflict(conflict);
    }
    if (request.isPresent()
        && successorCluster.isEmpty()
        && !isLed
        && mayBeReplaced(request.get(), ours)) {
      return awaitRecovery(request.get(), answers, discovered);
    }
    boolean hasRequest = request.isPresent() || settings.restore().isPresent();
    if (!logState.knowsMembers()) {
      return ours.isEmpty()
          ? probe(
              answers,
              discovered,
              Text.format(
                  "waiting for a member of cluster %x, which has admitted this member%s",
                  identity.clusterId(),
                  isOverdue() ? "; if it is gone for good, " + Survivors.UNDO_JOIN_ADVICE : ""))
          : new JoinStep.Admitted(identity, Optional.of(ours.get(0)));
    }
    if (settings.isAlone() || (!logState.isSoleVoter() && (!hasRequest || isLed))) {
      return new JoinStep.Admitted(identity, Optional.empty());
    }
    if (!logState.isSoleVoter()) {
      return admitUnlessInDoubt(
          unanswered(discovered),
          answers,
          discovered,
          "waiting for an instance that may have taken over: ");
    }
    for (ClusterDescription cluster : ours) {
      if (cluster.memberId() == identity.memberId()
          && (cluster.pulse().isLed() || cluster.pulse().last().index() >= logState.lastIndex())) {
        return new JoinStep.Outdated(
            identity + " is running in another process: this data directory is a copy");
      }
      if (cluster.pulse().appliedIndex() > logState.lastIndex()) {
        return new JoinStep.Outdated(
            Text.format(
                "member %x has applied entry %d, but this log ends at %d: the data directory is an old copy",
                cluster.memberId(), cluster.pulse().appliedIndex(), logState.lastIndex()));
      }
    }
    if (probes.answers(Candidate.class).stream().anyMatch(self::yieldsIdTo)) {
      return probe(
          answers,
          discovered,
          "waiting for another process, which has a copy of this data directory");
    }
    // Such a rival runs on an older copy, perhaps from before this member was the only voter.
    boolean hasRival = ours.stream().anyMatch(cluster -> cluster.memberId() == identity.memberId());
    return admitUnlessInDoubt(
        hasRival
            ? Optional.of("another process runs as this member, without a leader")
            : unanswered(discovered),
        answers,
        discovered,
        "the only voter waits for an instance that may have newer data: ");
  }

  /**
   * Returns whether another member may have carried out this recovery already. Its successor may be
   * restarting, so silence proves nothing.
   */
  private boolean mayBeReplaced(RecoveryRequest request, List<ClusterDescription> ours) {
    boolean isNew = logState.service().filter(service -> service.lacks(request)).isPresent();
    // The operator may have corrected the value only on other instances.
    boolean isSurvivor =
        request.survivor() == identity.memberId()
            || probes
                .recoveryRequests()
                .contains(
                    new RecoveryRequest(
                        identity.clusterId(), identity.memberId(), logState.last()));
    return isNew
        && !isSurvivor
        && logState.knowsMembers()
        && !settings.isAlone()
        && ours.stream().noneMatch(member -> member.memberId() == request.survivor());
  }

  private JoinStep awaitRecovery(
      RecoveryRequest request, Map<String, PeerAnswer> answers, DiscoveryResult discovered) {
    String line =
        Text.format(
            "waiting for member %x, because the setting recover names it and it may have replaced this member's cluster; start that instance. Only if it is lost for good or has never recovered: to cancel the recovery, remove recover from all instances and restart them. If the recovered cluster has served, %s",
            request.survivor(), ClusterChoice.TOKEN_STEPS);
    return probe(answers, discovered, answers.isEmpty() && probes.elapsedNanos() == 0 ? "" : line)
        .withCandidate(
            self.withLog(
                new Candidate.StoredLog(identity.clusterId(), logState.last(), logState.log())));
  }

  /**
   * Finds a cluster that has replaced this member's cluster. A sole voter has lost no majority, so
   * it yields to a recovered cluster only on an operator's request.
   */
  private Optional<SuccessorCluster> successorCluster(Optional<RecoveryRequest> request) {
    List<Long> members =
        Stream.concat(
                Stream.of(identity.memberId()), request.stream().map(RecoveryRequest::survivor))
            .toList();
    return SuccessorCluster.find(
            new SuccessorCluster.Predecessor(
                settings, identity.clusterId(), members, logState.log(), logState.service()),
            probes.answers(ClusterDescription.class))
        .filter(it -> !it.isRecovered() || !logState.isSoleVoter() || request.isPresent());
  }

  private JoinStep admitUnlessInDoubt(
      Optional<String> doubt,
      Map<String, PeerAnswer> answers,
      DiscoveryResult discovered,
      String line) {
    // The wait is limited, because a learner that hangs must not keep a voter down.
    return doubt.isEmpty() || isOverdue()
        ? new JoinStep.Admitted(identity, Optional.empty())
        : probe(answers, discovered, doubt.get().isEmpty() ? "" : line + doubt.get());
  }

  private boolean isOverdue() {
    return probes.elapsedNanos() / 1_000_000 >= settings.voterTimeoutMillis();
  }

  /**
   * Returns why some instance may still turn out to have data, or empty if all are accounted for.
   */
  private Optional<String> unanswered(DiscoveryResult discovered) {
    return didDiscoveryWork
        ? discoveredUrls.stream()
            .flatMap(url -> probes.doubt(List.of(url)).stream())
            .map(PeerAnswer.None::detail)
            .findFirst()
        : Optional.of(discovered.failure());
  }

  private JoinStep.ProbeRound probe(
      Map<String, PeerAnswer> last, DiscoveryResult discovered, String line) {
    didDiscoveryWork = discovered.failure().isEmpty();
    discoveredUrls = DiscoveredJoining.urlsOf(discovered.peers());
    List<String> urls = Stream.concat(discoveredUrls.stream(), formerUrls.stream()).toList();
    long pauseMillis = last.isEmpty() && !urls.isEmpty() ? 0 : ManagedJoining.PAUSE_MILLIS;
    return probes
        .probe(pauseMillis, ProbeTracker.DESCRIBE, urls, JoinGrants.Callee.NOBODY, line)
        .withCandidate(self)
        .warningIf(isOverdue());
  }
}
