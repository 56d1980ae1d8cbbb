package io.balsa.engine.membership;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryOrder;
import io.balsa.engine.ReplicaInput;
import io.balsa.storage.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps a running managed member in touch with its cluster. It never admits: the caller drives it
 * for as long as the member runs.
 *
 * <p>Without a leader it asks all in sight, because every address that it knows may have changed.
 * If the cluster has forgotten it, it enrolls again with its data. With a leader it only looks for
 * another cluster behind the same seeds.
 *
 * <p>When no member in sight has a leader, it tells a person how to recover, carries out a {@link
 * RecoveryOrder} that names it, and follows a cluster that was recovered without it.
 */
public final class Lookout implements Joining {
  private static final long PAUSE_MILLIS = 1_000;
  private static final long FOREIGN_NANOS = 10_000_000_000L;

  private final JoinSettings place;
  private final ManagedSettings settings;
  private final Identity identity;
  private final PeerGate gate;
  private final Outbox out;
  private final Survey survey;
  private Map<Long, List<String>> sighted = Map.of();
  private OptionalLong askedNanos = OptionalLong.empty();
  private final Lasting leaderless = new Lasting();
  private final Lasting ordered = new Lasting();
  private final Lasting doubted = new Lasting();
  private boolean isLost; // Whether no leader has been in sight for longer than an election takes.
  private String advice = "";
  private int enrolments;

  /** How long something has been true in every round. */
  private static final class Lasting {
    private OptionalLong sinceNanos = OptionalLong.empty();

    /** -1 unless it is true. */
    long millis(boolean isTrue, long nowNanos) {
      sinceNanos = isTrue ? OptionalLong.of(sinceNanos.orElse(nowNanos)) : OptionalLong.empty();
      return isTrue ? (nowNanos - sinceNanos.getAsLong()) / 1_000_000 : -1;
    }
  }

  /**
   * For a member whose transport runs. One thread, which need not be that of the gate.
   *
   * @param out takes the addresses that were found, and advice for the status
   */
  public Lookout(
      JoinSettings place, ManagedSettings settings, Identity identity, PeerGate gate, Outbox out) {
    this.place = place;
    this.settings = settings;
    this.identity = identity;
    this.gate = gate;
    this.out = out;
    this.survey = new Survey(place);
  }

  @Override
  public boolean needsSight(long nowNanos) {
    return !gate.reception().pulse().isLed()
        || askedNanos.isEmpty()
        || nowNanos - askedNanos.getAsLong() >= FOREIGN_NANOS;
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, Sight sight, long nowNanos) {
    survey.take(answers, nowNanos);
    List<ClusterDescription> ours = new ArrayList<>();
    List<ClusterDescription> foreign = new ArrayList<>();
    for (ClusterDescription cluster : survey.answers(ClusterDescription.class)) {
      if (cluster.clusterId() == identity.clusterId()) {
        ours.add(cluster);
      } else if (cluster.pulse().token().equals(settings.token())) {
        foreign.add(cluster);
        gate.sawForeign(cluster, nowNanos);
      }
    }
    PeerInput.Pulse own = gate.reception().pulse();
    List<ClusterDescription> living =
        ours.stream().filter(cluster -> cluster.pulse().isLed()).toList();
    Optional<JoinStep> rescue = rescue(own.isLed() || !living.isEmpty(), ours, foreign, nowNanos);
    if (rescue.isPresent()) {
      return rescue.get();
    }
    if (own.isLed()) {
      tell(List.of());
      return ask(
          Survey.DESCRIBE, needsSight(nowNanos) ? strangers(sight, nowNanos) : List.of(), "");
    }
    if (!ours.isEmpty()) {
      tell(ours);
    }
    long self = identity.memberId();
    // A removed member is told so by the peers that it now dials.
    if (living.isEmpty()
        || living.stream()
            .anyMatch(
                cluster -> cluster.member(self).isPresent() || cluster.removed().contains(self))) {
      // With users and without a quorum, nobody can log in to read the status.
      String line = isLost && !advice.isEmpty() ? "no leader is known: " + advice : "";
      return ask(Survey.DESCRIBE, DiscoveredJoining.urlsOf(sight.others(place)), line);
    }
    if (own.hadLeader()) {
      return new JoinStep.Forgotten();
    }
    List<String> sponsors = survey.urlsOf(living);
    return ask(
        new PeerQuestion.Enroll(identity.clusterId(), place.name(), place.peerUrls(), self, false),
        List.of(sponsors.get(enrolments++ % sponsors.size())),
        "the cluster has forgotten this member, enrolling again");
  }

  /** A cluster that has a leader is never given up: the other one was recovered by mistake. */
  private Optional<JoinStep> rescue(
      boolean isLed,
      List<ClusterDescription> ours,
      List<ClusterDescription> foreign,
      long nowNanos) {
    Optional<ClusterDescription> self = gate.reception().outline().filter(any -> !isLed);
    isLost = leaderless.millis(self.isPresent(), nowNanos) >= settings.steadyMillis();
    if (self.isEmpty()) {
      ordered.millis(false, nowNanos);
      doubted.millis(false, nowNanos);
      advise("");
      return Optional.empty();
    }
    List<Long> members = self.get().members().stream().map(MemberInfo::id).toList();
    Optional<ClusterDescription> successor =
        foreign.stream()
            .filter(cluster -> cluster.succeeds(identity.clusterId(), members))
            .findFirst();
    if (successor.isPresent()) {
      // Lost voters that return must not get the time to elect a leader of their own.
      return isLost || !self.get().pulse().hadLeader()
          ? Optional.of(new JoinStep.Replaced(successor.get().clusterId()))
          : Optional.empty();
    }
    Survivors survivors =
        new Survivors(identity.clusterId(), Stream.concat(self.stream(), ours.stream()).toList());
    List<RecoveryOrder> orders = orders(ours);
    advise(survivors.advice(orders));
    Optional<RecoveryOrder> own =
        survivors
            .choose(orders)
            .filter(
                order ->
                    order.survivor() == identity.memberId()
                        && order.last().equals(self.get().pulse().last()));
    // An instance that hangs may have a longer log, but must not prevent the recovery for ever.
    long doubtMillis = doubted.millis(own.isPresent() && survey.mayHideData(), nowNanos);
    return ordered.millis(own.isPresent(), nowNanos) >= settings.steadyMillis()
            && (doubtMillis < 0 || doubtMillis >= settings.voterTimeoutMillis())
        ? own.map(JoinStep.Recover::new)
        : Optional.empty();
  }

  /** Of all instances in sight. New ones may have an order that the survivors' settings lack. */
  private List<RecoveryOrder> orders(List<ClusterDescription> ours) {
    return Stream.of(
            settings.recovery().stream(),
            ours.stream().flatMap(member -> member.pulse().order().stream()),
            survey.answers(Candidate.class).stream()
                .flatMap(candidate -> candidate.order().stream()))
        .flatMap(orders -> orders)
        .toList();
  }

  private void advise(String now) {
    if (!now.equals(advice)) {
      advice = now;
      out.toReplica(new ReplicaInput.WayOut(now));
    }
  }

  /** The addresses in sight at which no present member is listed. */
  private List<String> strangers(Sight sight, long nowNanos) {
    askedNanos = OptionalLong.of(nowNanos);
    Set<String> known = gate.reception().presentUrls();
    return DiscoveredJoining.urlsOf(sight.others(place)).stream()
        .filter(url -> !known.contains(url))
        .toList();
  }

  private void tell(List<ClusterDescription> ours) {
    Map<Long, List<String>> now = new TreeMap<>();
    for (ClusterDescription cluster : ours) {
      if (cluster.memberId() != identity.memberId()) {
        now.put(cluster.memberId(), survey.urlsOf(List.of(cluster)));
      }
    }
    if (!now.equals(sighted)) {
      sighted = now;
      out.toPeers(new PeerInput.Sighted(now));
    }
  }

  private JoinStep ask(PeerQuestion question, List<String> urls, String line) {
    return survey.ask(PAUSE_MILLIS, question, urls, JoinGrants.Callee.NOBODY, line);
  }
}
