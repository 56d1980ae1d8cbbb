package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.storage.Identity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Joining with {@code membership=managed}. The process draws an id, and enrolls as a learner in the
 * cluster that it finds. It is admitted once a member lists that id, so a majority has committed
 * it.
 *
 * <p>Without a cluster in sight, empty processes found one. Each computes the same {@link Founding}
 * from the same answers, stores it and shows it. A process founds after a round in which it and all
 * others showed the same one. Two processes that see each other cannot found different clusters:
 * each would have begun its last round after the other.
 */
final class ManagedJoining implements Joining {
  static final String NOT_MANAGED =
      "the cluster does not manage its members yet: restart all its voters with membership=managed";
  static final long PAUSE_MILLIS = 300;
  // For instances that start together, and for name servers that list them one after another.
  private static final long SETTLE_NANOS = 3_000_000_000L;
  private static final long DAY_MILLIS = 24 * 60 * 60 * 1_000L;

  private final JoinSettings place;
  private final ManagedSettings settings;
  private final Newcomer newcomer;
  private final Optional<Identity> former;
  private final RandomGenerator random;
  private final LongSupplier clockMillis;
  private final Supplier<BackupOffer> backup;
  private final Survey survey;
  private final Referrals referrals;
  private List<String> referred = List.of(); // Asked beside the seeds, while none has a leader.
  private long referringCluster;
  private List<String> seeds = List.of(); // Those of the last round of descriptions.
  private Candidate self;
  private PeerQuestion asked; // Null before the first round.
  private String trouble = ""; // Of discovery, when the round began.
  private Map<String, Long> seen = Map.of(); // The run at each URL.
  private long seenSinceNanos;
  private BackupOffer offer = BackupOffer.UNCHECKED;
  private int enrolments;

  ManagedJoining(
      JoinSettings place,
      ManagedSettings settings,
      Newcomer newcomer,
      RandomGenerator random,
      LongSupplier clockMillis,
      Supplier<BackupOffer> backup) {
    this.place = place;
    this.settings = settings;
    this.newcomer = newcomer;
    this.random = random;
    this.backup = backup;
    this.clockMillis = clockMillis;
    this.survey = new Survey(place);
    this.referrals = new Referrals(place);
    this.former =
        newcomer instanceof Newcomer.Damaged damaged ? damaged.former() : Optional.empty();
    Optional<Candidate> kept =
        newcomer instanceof Newcomer.Empty empty ? empty.kept() : Optional.empty();
    long id = kept.map(Candidate::id).orElseGet(this::drawId);
    this.self =
        Candidate.of(place, settings, id, random.nextLong(), !(newcomer instanceof Newcomer.Empty))
            .with(false, kept.flatMap(Candidate::plan));
  }

  private long drawId() {
    return Changes.idOf(random.nextLong());
  }

  private void takeNewId() {
    self = Candidate.of(place, settings, drawId(), self.run(), self.hasData());
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, Sight sight, long nowNanos) {
    if (settings.isAlone()) {
      return alone();
    }
    if (asked == null) {
      return describe(0, sight, "");
    }
    if (asked instanceof PeerQuestion.Enroll) {
      String refusal = Survey.refusalOf(answers);
      return refusal.isEmpty()
          ? describe(0, sight, "")
          : describe(PAUSE_MILLIS, sight, "waiting to be admitted: " + refusal);
    }
    Map<String, PeerAnswer> usable = new LinkedHashMap<>(answers);
    usable
        .entrySet()
        .removeIf(each -> !seeds.contains(each.getKey()) && !isSponsor(each.getValue()));
    survey.take(usable, nowNanos);
    List<ClusterDescription> clusters =
        survey.answers(ClusterDescription.class).stream()
            .filter(cluster -> cluster.mayBe(settings.token()))
            .toList();
    refer(clusters);
    if (survey.answers(Candidate.class).stream().anyMatch(self::givesWayTo)) {
      takeNewId();
      return describe(0, sight, "");
    }
    if (clusters.isEmpty()) {
      return found(usable, sight, nowNanos);
    }
    seen = Map.of();
    return join(clusters, sight);
  }

  private JoinStep alone() {
    if (self.hasData()) {
      return new JoinStep.Refused(
          Text.format(
              "data directory %s is damaged, and without seeds no member can supply its data",
              place.dataDir()));
    }
    lookAtBackup();
    Optional<BackupOffer> lacking = self.backup().filter(each -> !each.isReady());
    if (lacking.isPresent()) {
      String why = BackupOffer.obstacle(List.of(lacking.get())).orElseThrow();
      return lacking.get().state() == BackupOffer.State.CHECKING
          ? ask(PAUSE_MILLIS, Survey.DESCRIBE, List.of(), why)
          : new JoinStep.Refused(why);
    }
    if (!settings.mistakes().isEmpty()) {
      return refuseMistakes();
    }
    Founding plan = Founding.of(List.of(self));
    if (self.plan().equals(Optional.of(plan))) {
      return founded(plan);
    }
    self = self.with(true, Optional.of(plan));
    return ask(0, Survey.DESCRIBE, List.of(), ""); // So that the plan is stored.
  }

  // ---- Joining

  /** Whether an answer from beyond the seeds counts: an old address may now be another team's. */
  private boolean isSponsor(PeerAnswer answer) {
    return answer instanceof ClusterDescription cluster
        && cluster.clusterId() == referringCluster
        && cluster.pulse().isLed();
  }

  /** A seed without a leader may know members that have one. */
  private void refer(List<ClusterDescription> clusters) {
    Optional<ClusterDescription> newest =
        Referrals.newest(clusters.stream().filter(this::mayJoin).toList());
    List<String> sponsors =
        survey.urlsOf(
            clusters.stream().filter(each -> mayJoin(each) && each.pulse().isLed()).toList());
    referringCluster = newest.map(ClusterDescription::clusterId).orElse(0L);
    referred =
        sponsors.isEmpty()
            ? newest.map(cluster -> referrals.next(cluster, seeds)).orElse(List.of())
            : sponsors.stream().filter(url -> !seeds.contains(url)).toList();
  }

  private JoinStep join(List<ClusterDescription> all, Sight sight) {
    List<ClusterDescription> clusters = all.stream().filter(this::mayJoin).toList();
    if (clusters.isEmpty()) {
      return describe(
          PAUSE_MILLIS,
          sight,
          newcomer instanceof Newcomer.Replaced replaced
              ? Text.format(
                  "waiting for a member of the recovered cluster %x", replaced.successor())
              : Text.format(
                  "waiting for a member of cluster %x, whose damaged data this directory has; only cluster %x answers",
                  former.orElseThrow().clusterId(), all.get(0).clusterId()));
    }
    if (former.isPresent()
        && clusters.stream()
            .filter(cluster -> cluster.clusterId() == former.get().clusterId())
            .anyMatch(cluster -> cluster.removed().contains(former.get().memberId()))) {
      return new JoinStep.Refused(
          Text.format(
              "%s was removed from its cluster: to join as a new member, empty data directory %s",
              former.get(), place.dataDir()));
    }
    long id = self.id();
    if (clusters.stream()
        .anyMatch(cluster -> cluster.hasRun(id) || cluster.removed().contains(id))) {
      takeNewId(); // The directory is a copy from before the founding.
      return describe(0, sight, "");
    }
    for (ClusterDescription cluster : clusters) {
      if (cluster.member(id).isPresent()) {
        return admitted(cluster.clusterId(), Optional.of(cluster));
      }
    }
    List<ClusterDescription> living =
        clusters.stream().filter(cluster -> cluster.pulse().isLed()).toList();
    List<String> ids =
        living.stream().map(cluster -> Long.toHexString(cluster.clusterId())).distinct().toList();
    if (ids.size() != 1) {
      return describe(
          PAUSE_MILLIS,
          sight,
          ids.isEmpty()
              ? whyNotLiving(clusters)
              : Text.format(
                  "waiting, because the clusters %s both answer: stop all instances of one, and empty their data directories",
                  String.join(" and ", ids)));
    }
    List<String> sponsors = survey.urlsOf(living);
    return ask(
        0,
        new PeerQuestion.Enroll(
            living.get(0).clusterId(),
            place.name(),
            place.peerUrls(),
            id,
            newcomer instanceof Newcomer.Damaged),
        List.of(sponsors.get(enrolments++ % sponsors.size())),
        "");
  }

  /** A directory with data belongs to its cluster, or to the one that was recovered from that. */
  private boolean mayJoin(ClusterDescription cluster) {
    if (newcomer instanceof Newcomer.Replaced replaced) {
      return cluster.clusterId() == replaced.successor();
    }
    return former
        .map(
            own ->
                cluster.clusterId() == own.clusterId()
                    || cluster.succeeds(settings.token(), own.clusterId(), List.of(own.memberId())))
        .orElse(true);
  }

  private String whyNotLiving(List<ClusterDescription> clusters) {
    long id = clusters.get(0).clusterId();
    return clusters.stream().allMatch(cluster -> cluster.pulse().token().isEmpty())
        ? Text.format("waiting for cluster %x: %s", id, NOT_MANAGED)
        : Text.format(
            "waiting for cluster %x to have a leader: %s%s",
            id,
            Survivors.among(id, clusters).advice(settings.recovery().stream().toList()),
            self.backup().isPresent()
                ? "; restore-from applies only when all instances are empty"
                : "");
  }

  // ---- Founding

  private JoinStep found(Map<String, PeerAnswer> answers, Sight sight, long nowNanos) {
    lookAtBackup();
    Map<String, Long> runs = new TreeMap<>();
    Map<Long, Candidate> candidates = new TreeMap<>(); // A process may have several addresses.
    answers.forEach(
        (url, answer) -> {
          if (answer instanceof Candidate candidate && candidate.token().equals(settings.token())) {
            runs.put(url, candidate.run());
            candidates.put(candidate.run(), candidate);
          }
        });
    Optional<String> obstacle = obstacle(answers, List.copyOf(candidates.values()));
    if (obstacle.isPresent() || !runs.equals(seen)) {
      seen = obstacle.isPresent() ? Map.of() : runs;
      seenSinceNanos = nowNanos;
      return describe(
          PAUSE_MILLIS,
          sight,
          obstacle.map(why -> "waiting to join or found a cluster: " + why).orElse(""));
    }
    boolean isSettled = nowNanos - seenSinceNanos >= SETTLE_NANOS;
    if (isSettled && !settings.mistakes().isEmpty()) {
      return refuseMistakes();
    }
    Optional<Founding> plan = Optional.of(Founding.of(candidates.values()));
    boolean isAgreed =
        isSettled
            && self.plan().equals(plan)
            && candidates.values().stream().allMatch(each -> each.plan().equals(plan))
            && Set.copyOf(urlsOf(sight)).equals(answers.keySet());
    long clusterId = plan.get().clusterId();
    // Its own answer shows the backup as it was a round ago.
    boolean isCurrent = candidates.get(self.run()).backup().equals(self.backup());
    if (isAgreed && isCurrent && plan.get().includes(identity(clusterId))) {
      return founded(plan.get());
    }
    if (isSettled) {
      self = self.with(self.mayFound(), plan);
    }
    return describe(
        PAUSE_MILLIS,
        sight,
        Text.format(
            "waiting for %d instances to agree on %s a cluster",
            candidates.size(), plan.get().restores() ? "restoring" : "founding"));
  }

  private JoinStep refuseMistakes() {
    return new JoinStep.Refused(String.join("; ", settings.mistakes()));
  }

  private void lookAtBackup() {
    if (!self.hasData() && settings.restores(clockMillis.getAsLong())) {
      offer = backup.get();
    }
    refresh();
  }

  private JoinStep founded(Founding plan) {
    return plan.restores()
        ? new JoinStep.Restore(identity(plan.clusterId()), offer)
        : admitted(plan.clusterId(), Optional.empty());
  }

  /** Why these answers permit no founding, and what to do. */
  private Optional<String> obstacle(Map<String, PeerAnswer> answers, List<Candidate> candidates) {
    if (self.hasData() || candidates.stream().anyMatch(Candidate::hasData)) {
      return Optional.of(
          "an instance has data of a cluster, but no member of it answers; start its voters, or if all are lost, empty every data directory and set restore-from");
    }
    if (!trouble.isEmpty()) {
      return Optional.of(trouble);
    }
    for (PeerAnswer answer : answers.values()) {
      if (answer instanceof PeerAnswer.None none) {
        return Optional.of(
            none.cause() == PeerAnswer.Cause.EMPTY
                ? Text.format("an instance runs without membership=managed (%s)", none.detail())
                : Text.format(
                    "an instance that may have data does not answer; start it, or take it out of the seeds (%s)",
                    none.detail()));
      }
    }
    if (candidates.stream().noneMatch(each -> each.run() == self.run())) {
      return Optional.of(
          "the seeds do not lead to this instance; on Kubernetes, the Service needs publishNotReadyAddresses");
    }
    int needed = candidates.stream().mapToInt(Candidate::instancesMin).max().orElseThrow();
    List<String> reasons = new ArrayList<>();
    if (candidates.size() < needed) {
      reasons.add(
          Text.format(
              "%d of %d instances run; start more (a StatefulSet needs podManagementPolicy Parallel), or lower min-instances",
              candidates.size(), needed));
    }
    List<BackupOffer> offers = candidates.stream().flatMap(each -> each.backup().stream()).toList();
    if (candidates.stream().noneMatch(Candidate::mayFound)) {
      reasons.add(
          "no cluster answers, and founding is not permitted; if one runs behind other seeds, add those; "
              + (offers.isEmpty()
                  ? Text.format(
                      "to restore a backup, set restore-from=PATH@%s; to begin a new, empty one, set found=%<s",
                      tomorrow())
                  : Text.format("to restore the backup, append @%s to restore-from", tomorrow())));
    }
    BackupOffer.obstacle(offers).ifPresent(reasons::add);
    if (candidates.stream().map(Candidate::id).distinct().count() < candidates.size()) {
      reasons.add("two instances have copies of one data directory");
    }
    return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join("; and ", reasons));
  }

  private String tomorrow() {
    String time = Instant.ofEpochSecond((clockMillis.getAsLong() + DAY_MILLIS) / 1_000).toString();
    return time.substring(0, time.indexOf('T'));
  }

  // ---- Steps

  private JoinStep describe(long pauseMillis, Sight sight, String line) {
    trouble = sight.failure();
    seeds = urlsOf(sight);
    List<String> urls = Stream.concat(seeds.stream(), referred.stream()).toList();
    return ask(pauseMillis, Survey.DESCRIBE, urls, line);
  }

  private JoinStep ask(long pauseMillis, PeerQuestion question, List<String> urls, String line) {
    asked = question;
    refresh();
    return survey.ask(pauseMillis, question, urls, JoinGrants.Callee.NOBODY, line).showing(self);
  }

  private void refresh() {
    long nowMillis = clockMillis.getAsLong();
    self =
        self.with(settings.mayFound(nowMillis), self.plan())
            .offering(Optional.of(offer).filter(any -> settings.restores(nowMillis)));
  }

  private static List<String> urlsOf(Sight sight) {
    return DiscoveredJoining.urlsOf(sight.peers());
  }

  private JoinStep admitted(long clusterId, Optional<ClusterDescription> cluster) {
    return new JoinStep.Admitted(identity(clusterId), cluster);
  }

  private Identity identity(long clusterId) {
    return new Identity(clusterId, self.id(), place.name());
  }
}
