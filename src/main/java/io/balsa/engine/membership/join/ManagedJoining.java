package io.balsa.engine.membership.join;

import io.balsa.data.BucketUrl;
import io.balsa.data.ClusterChoice;
import io.balsa.data.Text;
import io.balsa.engine.BackupListing;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.ConditionTimer;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.engine.membership.recovery.BackupView;
import io.balsa.engine.membership.recovery.DataCopies;
import io.balsa.engine.membership.recovery.RecoveryAdvice;
import io.balsa.engine.membership.recovery.RestoreChoice;
import io.balsa.engine.membership.recovery.Survivors;
import io.balsa.storage.Identity;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Joins or bootstraps a cluster for a new instance with {@code membership=managed}, the mode in
 * which the cluster chooses its voters automatically.
 *
 * <p>If the instance discovers a cluster, it asks to be added as a learner under a random ID. It
 * may start once a member lists that ID, which proves that the addition is committed.
 *
 * <p>If no cluster is reachable, the instances without data bootstrap one:
 *
 * <ol>
 *   <li>They probe each other in rounds.
 *   <li>From the responses, each computes a {@link BootstrapPlan}, which names the first voters.
 *       The same responses give the same plan.
 *   <li>Each stores its plan, and then includes it in its own responses.
 *   <li>An instance bootstraps after a round in which all its peers reported the same plan as its
 *       own.
 * </ol>
 *
 * <p>The last step keeps two instances that can reach each other from bootstrapping different
 * clusters. An instance's plan does not change once its last round has begun. So whichever of the
 * two begins its last round later sees the other's final plan. If that plan differs from its own,
 * it waits instead of bootstrapping.
 */
final class ManagedJoining implements Joining {
  static final long PAUSE_MILLIS = 300;
  private static final String CLUSTER_FULL_ADVICE =
      "; run further instances as clients, which need only the seeds and the cluster secret";
  // Allows time for instances that start together, and for name servers that list them one by one.
  private static final long SETTLE_NANOS = 3_000_000_000L;
  // Longer than instances take to start, and DNS to list them.
  private static final int OVERDUE_VOTER_TIMEOUTS = 2;

  private final JoinSettings joinSettings;
  private final ManagedSettings settings;
  private final JoinReason joinReason;
  private final Optional<Identity> former;
  private final RandomGenerator random;
  private final LongSupplier clockMillis;
  private final BackupView backups;
  private final ProbeTracker probes;
  private final Referrals referrals;
  private final SeedAnomalies anomalies = new SeedAnomalies();
  private final ConditionTimer clusterless = new ConditionTimer();
  private final ConditionTimer waiting = new ConditionTimer();
  private final ConditionTimer leaderless = new ConditionTimer();
  // Addresses to probe in addition to the seeds, while no seed has a leader.
  private List<String> referred = List.of();
  private long referringCluster;
  private List<String> seeds = List.of(); // The seeds that were last probed for descriptions.
  private Candidate self;
  private PeerQuestion lastQuestion; // Null before the first round.
  private String trouble = ""; // Discovery's failure when the round began, if any.
  private Map<String, Long> seen = Map.of(); // The random run ID of the process at each URL.
  private long seenSinceNanos;
  private Optional<BackupOffer> offer = Optional.empty();
  private int enrolments;
  private final ProbeThrottle rounds;
  private boolean wasSample; // Whether the last round probed only a sample of the seeds.
  private ClusterDescription chosen; // The cluster of the last enrolment; null before the first.

  ManagedJoining(
      JoinSettings joinSettings,
      ManagedSettings settings,
      JoinReason joinReason,
      RandomGenerator random,
      LongSupplier clockMillis,
      BackupView backups) {
    this.joinSettings = joinSettings;
    this.settings = settings;
    this.joinReason = joinReason;
    this.random = random;
    this.backups = backups;
    this.clockMillis = clockMillis;
    this.probes = new ProbeTracker(joinSettings);
    this.referrals = new Referrals(joinSettings);
    this.former =
        joinReason instanceof JoinReason.Damaged damaged ? damaged.former() : Optional.empty();
    Optional<Candidate> kept =
        joinReason instanceof JoinReason.Empty empty ? empty.kept() : Optional.empty();
    long id = kept.map(Candidate::id).orElseGet(this::randomId);
    this.self =
        Candidate.of(
                joinSettings,
                settings,
                id,
                random.nextLong(),
                !(joinReason instanceof JoinReason.Empty))
            .with(false, kept.flatMap(Candidate::plan));
    this.rounds = new ProbeThrottle(id);
    refer(List.of());
  }

  private long randomId() {
    return ChangePlanner.idOf(random.nextLong());
  }

  private void takeNewId() {
    self = Candidate.of(joinSettings, settings, randomId(), self.run(), self.hasData());
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    waiting.update(true, nowNanos);
    if (settings.isAlone()) {
      return alone();
    }
    if (lastQuestion == null) {
      return describe(0, discovered, "");
    }
    if (lastQuestion instanceof PeerQuestion.Enroll) {
      return afterEnrolment(answers, discovered, nowNanos);
    }
    Map<String, PeerAnswer> usable = new LinkedHashMap<>(answers);
    usable
        .entrySet()
        .removeIf(each -> !seeds.contains(each.getKey()) && !isSponsor(each.getValue()));
    probes.recordRound(usable, nowNanos);
    List<ClusterDescription> clusters =
        probes.answers(ClusterDescription.class).stream()
            .filter(cluster -> cluster.mayHaveToken(settings.token()))
            .toList();
    if (!wasSample) {
      rounds.postponeFull(nowNanos);
    } else if (!isChosenAlive(clusters)) {
      return describe(0, discovered, ""); // Any other decision needs responses from all seeds.
    }
    refer(clusters);
    if (probes.answers(Candidate.class).stream().anyMatch(self::yieldsIdTo)) {
      takeNewId();
      return describe(0, discovered, "");
    }
    clusterless.update(clusters.isEmpty(), nowNanos);
    leaderless.update(
        !clusters.isEmpty() && clusters.stream().noneMatch(each -> each.pulse().isLed()), nowNanos);
    if (!leaderless.isTrue()) {
      referrals.forget();
    }
    if (clusters.isEmpty()) {
      return bootstrap(usable, discovered, nowNanos);
    }
    seen = Map.of();
    return join(clusters, answers, discovered);
  }

  private JoinStep alone() {
    if (self.hasData()) {
      return new JoinStep.Refused(
          Text.format(
              "data directory %s is damaged, and without seeds no member can supply its data",
              joinSettings.dataDir()));
    }
    updateBackupOffer();
    RestoreChoice choice = RestoreChoice.among(List.of(self), clockMillis.getAsLong());
    if (choice.obstacle().isPresent()) {
      BackupOffer lacking = self.backup().orElseThrow();
      // A failing bucket is like a directory that does not respond: it may recover by itself.
      boolean isBucket = BucketUrl.parse(settings.restore().orElseThrow().path()).isPresent();
      return lacking.state() == BackupOffer.State.CHECKING
              || (isBucket && lacking.state() == BackupOffer.State.UNUSABLE)
              || lacking.ranking().orElseThrow().isWithheld()
          ? probe(PAUSE_MILLIS, ProbeTracker.DESCRIBE, List.of(), choice.obstacle().get())
          : new JoinStep.Refused(choice.obstacle().get());
    }
    Optional<String> doubt =
        choice.holder().isPresent()
            ? Optional.empty()
            : BootstrapObstacles.withoutSeeds(settings, backups, clockMillis.getAsLong());
    if (doubt.isPresent()) {
      return probe(PAUSE_MILLIS, ProbeTracker.DESCRIBE, List.of(), doubt.get());
    }
    if (!settings.mistakes().isEmpty()) {
      return refuseMistakes();
    }
    BootstrapPlan plan = planOf(List.of(self));
    if (self.plan().equals(Optional.of(plan))) {
      return executePlan(plan, List.of(self));
    }
    self = self.with(true, Optional.of(plan));
    // This empty round makes the caller store the plan.
    return probe(0, ProbeTracker.DESCRIBE, List.of(), "");
  }

  // ---- Joining

  /**
   * Probes whether the cluster now lists this instance. The member that handled the enrolment is
   * the first to know.
   */
  private JoinStep afterEnrolment(
      Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    String refusal = ProbeTracker.refusalOf(answers);
    boolean isFull = chosen.members().size() >= ChangePlanner.MEMBERS_MAX;
    String line =
        refusal.isEmpty()
            ? ""
            : "waiting to be admitted: " + refusal + (isFull ? CLUSTER_FULL_ADVICE : "");
    List<String> all = urlsOf(discovered);
    if (rounds.isFullDue(all, nowNanos)) {
      return describe(refusal.isEmpty() ? 0 : PAUSE_MILLIS, discovered, line);
    }
    seeds = rounds.sample(all);
    wasSample = true;
    return probe(
        refusal.isEmpty() ? 0 : rounds.samplePauseMillis(PAUSE_MILLIS),
        ProbeTracker.DESCRIBE,
        Stream.concat(answers.keySet().stream(), seeds.stream()).toList(),
        line);
  }

  /** Whether the cluster of the last enrolment is the only one, and has a leader. */
  private boolean isChosenAlive(List<ClusterDescription> clusters) {
    return clusters.stream().allMatch(each -> each.clusterId() == chosen.clusterId())
        && clusters.stream().anyMatch(each -> each.pulse().isLed());
  }

  /**
   * Returns whether to use a response from an address that is not a seed. An old address may now
   * belong to an unrelated cluster.
   */
  private boolean isSponsor(PeerAnswer answer) {
    return answer instanceof ClusterDescription cluster
        && (cluster.clusterId() == referringCluster || descendsFrom(cluster, referringCluster))
        && cluster.pulse().isLed();
  }

  /**
   * Chooses more addresses to probe, since a seed without a leader may know members that have one.
   */
  private void refer(List<ClusterDescription> clusters) {
    Optional<ClusterDescription> newest =
        Referrals.newest(clusters.stream().filter(this::mayJoin).toList());
    if (newest.isEmpty() && joinReason instanceof JoinReason.Replaced replaced) {
      referringCluster = replaced.successor();
      referred = List.of(replaced.url());
      return;
    }
    List<String> sponsors =
        probes.urlsOf(
            clusters.stream().filter(each -> mayJoin(each) && each.pulse().isLed()).toList());
    referringCluster = newest.map(ClusterDescription::clusterId).orElse(0L);
    referred =
        sponsors.isEmpty()
            ? newest.map(cluster -> referrals.next(cluster, seeds)).orElse(List.of())
            : sponsors.stream().filter(url -> !seeds.contains(url)).toList();
  }

  private JoinStep join(
      List<ClusterDescription> all, Map<String, PeerAnswer> answers, DiscoveryResult discovered) {
    List<ClusterDescription> clusters = all.stream().filter(this::mayJoin).toList();
    if (clusters.isEmpty()) {
      return describe(
          rounds.fullPauseMillis(seeds, PAUSE_MILLIS),
          discovered,
          joinReason instanceof JoinReason.Replaced replaced
              ? Text.format(
                  "waiting for a member of cluster %x, which has taken over", replaced.successor())
              : Text.format(
                  "waiting for a member of cluster %x, whose damaged data this directory has; only cluster %x answers",
                  former.orElseThrow().clusterId(), all.get(0).shownId()));
    }
    if (former.isPresent()
        && clusters.stream()
            .filter(cluster -> cluster.clusterId() == former.get().clusterId())
            .anyMatch(cluster -> cluster.removed().contains(former.get().memberId()))) {
      return new JoinStep.Refused(
          Text.format(
              "%s was removed from its cluster: to join as a new member, empty data directory %s",
              former.get(), joinSettings.dataDir()));
    }
    long id = self.id();
    if (clusters.stream()
        .anyMatch(cluster -> cluster.hasRun(id) || cluster.removed().contains(id))) {
      takeNewId(); // The directory is a copy from before the bootstrap.
      return describe(0, discovered, "");
    }
    for (ClusterDescription cluster : clusters) {
      if (cluster.member(id).isPresent()) {
        return admitted(cluster.clusterId(), Optional.of(cluster));
      }
    }
    List<ClusterDescription> withLeader =
        clusters.stream().filter(cluster -> cluster.pulse().isLed()).toList();
    // A member that lags may show another ID for the same cluster.
    Map<Long, String> ids = new TreeMap<>();
    withLeader.forEach(
        cluster -> ids.put(cluster.clusterId(), Long.toHexString(cluster.shownId())));
    if (ids.size() != 1) {
      String line =
          ids.isEmpty()
              ? explainMissingLeader(clusters, answers)
              : Text.format(
                  "waiting, because the clusters %s both answer: choose one, stop all writers, stop all instances of the other, and keep their data directories; if you choose the older cluster, %s",
                  String.join(" and ", ids.values()), ClusterChoice.TOKEN_STEPS);
      return describe(rounds.fullPauseMillis(seeds, PAUSE_MILLIS), discovered, line);
    }
    List<String> sponsors = probes.urlsOf(withLeader);
    chosen = Referrals.newest(withLeader).orElseThrow();
    return probe(
        0,
        new PeerQuestion.Enroll(
            withLeader.get(0).clusterId(),
            joinSettings.name(),
            joinSettings.peerUrls(),
            id,
            joinReason instanceof JoinReason.Damaged,
            joinReason instanceof JoinReason.Damaged damaged && damaged.hasVoted()),
        List.of(sponsors.get(enrolments++ % sponsors.size())),
        "");
  }

  /** Restricts a directory with data to its former cluster and that cluster's successors. */
  private boolean mayJoin(ClusterDescription cluster) {
    if (joinReason instanceof JoinReason.Replaced replaced) {
      return cluster.clusterId() == replaced.successor()
          || descendsFrom(cluster, replaced.successor());
    }
    return former
        .map(
            own ->
                cluster.clusterId() == own.clusterId()
                    || descendsFrom(cluster, own.clusterId())
                    || cluster.wasRecoveredFrom(
                        settings.token(), own.clusterId(), List.of(own.memberId())))
        .orElse(true);
  }

  private boolean descendsFrom(ClusterDescription cluster, long ancestor) {
    return !cluster.linksFrom(settings.token(), ancestor).isEmpty();
  }

  /** Explains the wait, and refers to the listed members whose logs the advice needs. */
  private String explainMissingLeader(
      List<ClusterDescription> clusters, Map<String, PeerAnswer> answers) {
    ClusterDescription first = clusters.get(0);
    if (clusters.stream().allMatch(cluster -> cluster.pulse().token().isEmpty())) {
      return Text.format("waiting for cluster %x: %s", first.shownId(), ChangePlanner.NOT_MANAGED);
    }
    String fact = Text.format("waiting for cluster %x to have a leader", first.shownId());
    // This call starts the listing, so that it is ready when advice is due.
    BackupListing listing = backups.backupListing().orElse(BackupListing.PENDING);
    DataCopies copies =
        DataCopies.of(settings.token(), first, referrals.remember(answers, seeds), seeds, listing);
    if (leaderless.hasLasted(settings.steadyMillis())) {
      referred =
          Stream.concat(referred.stream(), referrals.due(copies.urlsBeyondSeeds()).stream())
              .toList();
    }
    Survivors survivors = new Survivors(copies, probes.recoveryRequests(settings.recovery()));
    // Give advice only after the voter timeout, because restarting all instances takes less time.
    return !leaderless.hasLasted(settings.voterTimeoutMillis()) || !copies.isComplete()
        ? fact
        : Text.format(
            "%s: %s%s",
            fact,
            new RecoveryAdvice(survivors, clockMillis.getAsLong()).forLostQuorum(),
            settings.restores(clockMillis.getAsLong())
                ? "; restore-from applies only when all instances are empty"
                : "");
  }

  // ---- Bootstrap

  private JoinStep bootstrap(
      Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    updateBackupOffer();
    Map<String, Long> runs = new TreeMap<>();
    Map<Long, Candidate> candidates = new TreeMap<>(); // A process may have several addresses.
    answers.forEach(
        (url, answer) -> {
          if (answer instanceof Candidate candidate && candidate.token().equals(settings.token())) {
            runs.put(url, candidate.run());
            candidates.put(candidate.run(), candidate);
          }
        });
    anomalies.recordRound(answers, runs, nowNanos);
    BootstrapObstacles obstacles =
        new BootstrapObstacles(
            self,
            answers,
            List.copyOf(candidates.values()),
            joinSettings.isDiscovered(),
            trouble,
            anomalies,
            backups.backupListing().orElse(BackupListing.PENDING),
            clockMillis.getAsLong(),
            clusterless.hasLasted(OVERDUE_VOTER_TIMEOUTS * settings.voterTimeoutMillis()));
    Optional<String> obstacle = obstacles.find();
    if (obstacle.isPresent() || !runs.equals(seen)) {
      seen = obstacle.isPresent() ? Map.of() : runs;
      seenSinceNanos = nowNanos;
      return describe(
          PAUSE_MILLIS,
          discovered,
          obstacle
              .or(
                  () ->
                      Optional.of(obstacles.differentViews())
                          .filter(any -> anomalies.areAnswersPartial()))
              .map(why -> "waiting to join or found a cluster: " + why)
              .orElse(""));
    }
    boolean isSettled = nowNanos - seenSinceNanos >= SETTLE_NANOS;
    Optional<BootstrapPlan> plan = Optional.of(planOf(candidates.values()));
    long clusterId = plan.get().clusterId();
    // If another instance restores, this instance only joins. It then tolerates mistakes in its
    // settings, so that a rollout can correct them.
    boolean bootstraps = !plan.get().restores() || plan.get().includes(identity(clusterId));
    if (isSettled && bootstraps && !settings.mistakes().isEmpty()) {
      return refuseMistakes();
    }
    boolean isAgreed =
        isSettled
            && self.plan().equals(plan)
            && candidates.values().stream().allMatch(each -> each.plan().equals(plan))
            && Set.copyOf(urlsOf(discovered)).equals(answers.keySet());
    // This instance's own response shows its backup offer as it was a round ago.
    boolean isCurrent = candidates.get(self.run()).backup().equals(self.backup());
    if (isAgreed && isCurrent && plan.get().includes(identity(clusterId))) {
      return executePlan(plan.get(), candidates.values());
    }
    if (isSettled) {
      self = self.with(self.mayBootstrap(), plan);
    }
    return describe(
        PAUSE_MILLIS,
        discovered,
        Text.format(
            "waiting for %d instances to agree on %s a cluster%s",
            candidates.size(),
            plan.get().restores() ? "restoring" : "founding",
            nowNanos - seenSinceNanos >= 3 * SETTLE_NANOS || anomalies.areAnswersPartial()
                ? ": " + obstacles.differentViews()
                : ""));
  }

  private JoinStep refuseMistakes() {
    return new JoinStep.Refused(String.join("; ", settings.mistakes()));
  }

  private void updateBackupOffer() {
    if (!self.hasData() && settings.restore().isPresent()) {
      offer = backups.offer();
    }
    refresh();
  }

  private BootstrapPlan planOf(Collection<Candidate> candidates) {
    return RestoreChoice.among(candidates, clockMillis.getAsLong())
        .holder()
        .map(BootstrapPlan::restoredBy)
        .orElseGet(() -> BootstrapPlan.of(candidates));
  }

  private JoinStep executePlan(BootstrapPlan plan, Collection<Candidate> candidates) {
    return plan.restores()
        ? new JoinStep.Restore(
            identity(plan.clusterId()),
            offer.orElseThrow(),
            candidates.stream().mapToInt(Candidate::release).min().orElseThrow())
        : admitted(plan.clusterId(), Optional.empty());
  }

  // ---- Steps

  private JoinStep describe(long pauseMillis, DiscoveryResult discovered, String line) {
    trouble = discovered.failure();
    seeds = urlsOf(discovered);
    wasSample = false;
    List<String> urls = Stream.concat(seeds.stream(), referred.stream()).toList();
    return probe(pauseMillis, ProbeTracker.DESCRIBE, urls, line);
  }

  private JoinStep probe(long pauseMillis, PeerQuestion question, List<String> urls, String line) {
    lastQuestion = question;
    refresh();
    return probes
        .probe(pauseMillis, question, urls, JoinGrants.Callee.NOBODY, line)
        .withCandidate(self)
        .warningIf(
            leaderless.hasLasted(settings.voterTimeoutMillis())
                || waiting.hasLasted(OVERDUE_VOTER_TIMEOUTS * settings.voterTimeoutMillis()));
  }

  private void refresh() {
    self =
        self.with(settings.mayBootstrap(clockMillis.getAsLong()), self.plan())
            .withBackup(
                settings
                    .restore()
                    .map(request -> offer.orElseGet(() -> BackupOffer.unchecked(request))));
  }

  private static List<String> urlsOf(DiscoveryResult discovered) {
    return DiscoveredJoining.urlsOf(discovered.peers());
  }

  private JoinStep admitted(long clusterId, Optional<ClusterDescription> cluster) {
    return new JoinStep.Admitted(identity(clusterId), cluster);
  }

  private Identity identity(long clusterId) {
    return new Identity(clusterId, self.id(), joinSettings.name());
  }
}
