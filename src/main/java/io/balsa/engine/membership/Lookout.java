package io.balsa.engine.membership;

import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.storage.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a running managed member in touch with its cluster. It never admits: the caller drives it
 * for as long as the member runs.
 *
 * <p>Without a leader it asks all in sight, because every address that it knows may have changed.
 * If the cluster has forgotten it, it enrolls again with its data. With a leader it only looks for
 * another cluster behind the same seeds.
 *
 * <p>When no member in sight has a leader, {@link LostQuorum} decides.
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
  private final LostQuorum lost;
  private int enrolments;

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
    this.lost = new LostQuorum(settings, out::toReplica);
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
    for (ClusterDescription cluster : survey.answers(ClusterDescription.class)) {
      if (cluster.clusterId() == identity.clusterId()) {
        ours.add(cluster);
      } else if (cluster.pulse().token().equals(settings.token())) {
        gate.sawForeign(cluster, nowNanos);
      }
    }
    PeerInput.Pulse own = gate.reception().pulse();
    List<ClusterDescription> living =
        ours.stream().filter(cluster -> cluster.pulse().isLed()).toList();
    if (own.isLed() || !living.isEmpty()) {
      lost.sawLeader();
    } else {
      Optional<JoinStep> step =
          gate.reception().outline().flatMap(self -> lost.next(self, survey, sight, nowNanos));
      if (step.isPresent()) {
        return step.get();
      }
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
      return ask(Survey.DESCRIBE, DiscoveredJoining.urlsOf(sight.others(place)), lost.line());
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
