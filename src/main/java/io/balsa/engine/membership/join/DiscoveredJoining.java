package io.balsa.engine.membership.join;

import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.storage.Identity;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Bootstraps or joins a cluster whose initial members are configured by name only. Discovery
 * supplies their addresses.
 *
 * <p>Two processes might be started under the same name, and would then claim the same member ID.
 * To prevent that, a process asks its peers for permission to use the ID. This permission is called
 * a grant, and each peer grants an ID to only one process.
 *
 * <p>The process first probes all discovered peers, and then collects grants:
 *
 * <ul>
 *   <li>An initial member (a founder) needs grants from all other initial members.
 *   <li>Any other process asks a member to add it to the cluster. It then needs grants from a
 *       majority of the voters.
 * </ul>
 *
 * <p>The process waits as long as necessary. Meanwhile, it responds to other processes that ask it
 * for grants. If it restarts, it repeats its requests and gets the same responses.
 */
final class DiscoveredJoining implements Joining {

  private final JoinSettings settings;
  private final long nonce;
  private final Set<Long> declined;
  private final ProbeTracker probes;
  // The URLs of the members that have not yet received the request to add this process.
  private final Deque<String> sponsors = new ArrayDeque<>();
  private List<String> grantedAt = List.of(); // The URLs that granted the ID in the last round.
  private List<DiscoveryResult.Peer> described =
      List.of(); // The peers that were probed last. Discovery may no longer list them.
  private PeerQuestion lastQuestion; // Null before the first round, and while discovery is down.
  private JoinGrants.Callee granting = JoinGrants.Callee.NOBODY;
  private boolean mayBootstrap; // Becomes false once the cluster is known to exist.
  private Claim claim; // Null while this process is not collecting grants.

  /**
   * The id that this process seeks grants for.
   *
   * @param cluster empty for a founder
   */
  private record Claim(Identity identity, Optional<ClusterDescription> cluster, JoinTally tally) {}

  DiscoveredJoining(JoinSettings settings, long nonce, Set<Long> declined) {
    this.settings = settings;
    this.nonce = nonce;
    this.declined = Set.copyOf(declined);
    this.probes = new ProbeTracker(settings);
    this.mayBootstrap = settings.founder(settings.name()).isPresent();
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    probes.recordRound(answers, nowNanos);
    List<DiscoveryResult.Peer> others = discovered.others(settings);
    if (lastQuestion instanceof JoinRequest) {
      return afterGrants(others);
    }
    if (lastQuestion instanceof PeerQuestion.Enroll) {
      return afterEnrolment(answers, others);
    }
    Optional<JoinStep> blind = probes.withoutDiscovery(discovered, "is empty", granting);
    if (blind.isPresent()) {
      lastQuestion = null;
      return blind.get();
    }
    return lastQuestion == null ? describe(0, others, "") : afterDescriptions(others);
  }

  private JoinStep afterDescriptions(List<DiscoveryResult.Peer> others) {
    List<ClusterDescription> all = probes.answers(ClusterDescription.class);
    List<ClusterDescription> ours = all.stream().filter(this::isOurs).toList();
    if (mayBootstrap) {
      long self = settings.founder(settings.name()).orElseThrow().id();
      // A founder that comes late joins like any member: other founders may be gone by now.
      mayBootstrap =
          ours.stream()
              .noneMatch(
                  cluster ->
                      cluster.removed().contains(self)
                          || ClusterDescription.hasHistory(cluster.members()));
      if (mayBootstrap) {
        return bootstrap(self, all, others);
      }
    }
    if (ours.isEmpty()) {
      return describe(
          ProbeTracker.DISCOVERY_PAUSE_MILLIS,
          others,
          Text.format(
              "waiting for a member of cluster=%x inSight=%s otherClusters=%s",
              settings.clusterId(),
              names(others),
              all.stream().map(each -> Long.toHexString(each.clusterId())).distinct().toList()));
    }
    return join(ours, others);
  }

  /**
   * Returns whether the cluster is the founders' cluster, or its recovered or restored successor.
   */
  private boolean isOurs(ClusterDescription bootstrap) {
    return bootstrap.clusterId() == settings.clusterId()
        || settings.founderIds().stream().anyMatch(bootstrap.removed()::contains);
  }

  // ---- Bootstrap

  /**
   * Decides a founder's next step. Only founders give it grants, but all peers are probed. If every
   * founder has lost its data, as when a sole founder loses its volume, members that joined later
   * still know the cluster.
   */
  private JoinStep bootstrap(
      long self, List<ClusterDescription> all, List<DiscoveryResult.Peer> others) {
    for (ClusterDescription cluster : all) {
      if (isOurs(cluster) && cluster.hasRun(self)) {
        return ranBefore(self);
      }
      // Clusters with other names may share one Hazelcast.
      if (!isOurs(cluster)
          && ClusterDescription.hasHistory(cluster.members())
          && settings.founders().stream()
              .anyMatch(each -> cluster.member(each.name()).isPresent())) {
        return refused(
            Text.format(
                "founding would start a second cluster beside cluster %x, which has a member with"
                    + " the name of a founder: token and founders must be the same on all members",
                cluster.clusterId()),
            settings.clusterId());
      }
    }
    if (declined.contains(self) || declined.contains(settings.clusterId())) {
      return probes.declinedEarlier(self);
    }
    if (claim == null) {
      List<Long> rest = settings.founderIds().stream().filter(id -> id != self).toList();
      Identity identity = new Identity(settings.clusterId(), self, settings.name());
      claim = new Claim(identity, Optional.empty(), JoinTally.ofFounder(rest));
      granting = new JoinGrants.Callee(settings.clusterId(), self, settings.founderIds());
    }
    // The only founder needs no grant, except from a process that waits under the same name.
    boolean hasNamesake =
        others.stream()
            .filter(peer -> peer.name().equals(settings.name()))
            .anyMatch(
                peer ->
                    probes.isEmpty(peer.peerUrls())
                        && Collections.disjoint(peer.peerUrls(), grantedAt));
    if (!claim.tally().isEnough() || hasNamesake) {
      return seekGrants(
          others.stream().filter(peer -> settings.founder(peer.name()).isPresent()).toList());
    }
    // The grants of founders that are all empty say nothing about members that joined later.
    for (DiscoveryResult.Peer peer : Stream.concat(described.stream(), others.stream()).toList()) {
      Optional<PeerAnswer.None> doubt =
          probes.doubt(peer.peerUrls()).filter(none -> none.cause() != Cause.UNTRUSTED);
      if (doubt.isPresent()
          && (settings.founder(peer.name()).isEmpty() || peer.name().equals(settings.name()))) {
        String line = "waiting for member=%s, which may have data reason=\"%s\"";
        return describe(
            ProbeTracker.DISCOVERY_PAUSE_MILLIS,
            others,
            Text.format(line, peer.name(), doubt.get().detail()));
      }
    }
    return new JoinStep.Admitted(claim.identity(), Optional.empty());
  }

  // ---- Joining

  private JoinStep join(List<ClusterDescription> ours, List<DiscoveryResult.Peer> others) {
    for (ClusterDescription cluster : ours) {
      long id = cluster.member(settings.name()).map(MemberInfo::id).orElse(0L);
      // The member that answers may be behind, and list a predecessor with the same name.
      if (id == 0 || ours.stream().anyMatch(each -> each.removed().contains(id))) {
        continue;
      }
      if (ours.stream().anyMatch(each -> each.hasRun(id))) {
        return ranBefore(id);
      }
      if (declined.contains(id)) {
        return probes.declinedEarlier(id);
      }
      Set<Long> ids =
          cluster.members().stream()
              .map(MemberInfo::id)
              .collect(Collectors.toCollection(TreeSet::new));
      List<Long> voters =
          ids.stream().filter(each -> each != id && !cluster.learners().contains(each)).toList();
      Identity identity = new Identity(cluster.clusterId(), id, settings.name());
      claim =
          new Claim(identity, Optional.of(cluster), JoinTally.ofJoiner(voters, cluster.removed()));
      // Other voters may be empty too, as when only one founder was restored from a backup.
      granting = new JoinGrants.Callee(cluster.clusterId(), id, ids);
      return seekGrants(others);
    }
    claim = null;
    granting = JoinGrants.Callee.NOBODY;
    sponsors.clear();
    sponsors.addAll(probes.urlsOf(ours));
    return enroll(
        new PeerQuestion.Enroll(
            ours.get(0).clusterId(), settings.name(), settings.peerUrls(), 0, false, false),
        "");
  }

  private JoinStep enroll(PeerQuestion question, String line) {
    return probe(0, question, List.of(sponsors.remove()), line);
  }

  /** Tries one member after another until one of them adds this process. */
  private JoinStep afterEnrolment(
      Map<String, PeerAnswer> answers, List<DiscoveryResult.Peer> others) {
    String refusal = ProbeTracker.refusalOf(answers);
    if (refusal.isEmpty()) {
      return describe(
          ProbeTracker.DISCOVERY_PAUSE_MILLIS,
          others,
          "added to the cluster as a learner name=" + settings.name());
    }
    String line = Text.format("not added to the cluster reason=\"%s\"", refusal);
    return sponsors.isEmpty()
        ? describe(ProbeTracker.DISCOVERY_PAUSE_MILLIS, others, line)
        : enroll(lastQuestion, line);
  }

  // ---- Grants

  private JoinStep seekGrants(List<DiscoveryResult.Peer> peers) {
    Identity identity = claim.identity();
    JoinRequest request =
        new JoinRequest(identity.clusterId(), identity.memberId(), identity.name(), nonce);
    return probe(0, request, urlsOf(peers), "");
  }

  private JoinStep afterGrants(List<DiscoveryResult.Peer> others) {
    JoinTally tally = claim.tally();
    List<JoinAnswer> answers = probes.answers(JoinAnswer.class);
    answers.forEach(tally::take);
    grantedAt =
        probes.urlsOf(
            answers.stream().filter(each -> each.verdict() == JoinAnswer.Verdict.GRANTED).toList());
    if (tally.refusal().isPresent()) {
      return refused(tally.refusal().get(), 0);
    }
    if (tally.isRemoved()) { // The cluster evidently exists, and may add this process again.
      mayBootstrap = false;
      claim = null;
      granting = JoinGrants.Callee.NOBODY;
      return describe(ProbeTracker.DISCOVERY_PAUSE_MILLIS, others, "");
    }
    if (tally.isEnough()) {
      return mayBootstrap
          ? describe(
              grantedAt.size() == answers.size() ? 0 : ProbeTracker.DISCOVERY_PAUSE_MILLIS,
              others,
              "")
          : new JoinStep.Admitted(claim.identity(), claim.cluster());
    }
    return describe(
        ProbeTracker.DISCOVERY_PAUSE_MILLIS,
        others,
        Text.format("waiting to join missing=%s inSight=%s", missing(), names(others)));
  }

  private List<String> missing() {
    List<MemberInfo> members =
        claim.cluster().map(ClusterDescription::members).orElse(settings.founders());
    return members.stream()
        .filter(member -> claim.tally().missing().contains(member.id()))
        .map(MemberInfo::name)
        .sorted()
        .toList();
  }

  // ---- Steps

  private JoinStep describe(long pauseMillis, List<DiscoveryResult.Peer> peers, String line) {
    described = peers;
    return probe(pauseMillis, ProbeTracker.DESCRIBE, urlsOf(peers), line);
  }

  private JoinStep probe(long pauseMillis, PeerQuestion question, List<String> urls, String line) {
    lastQuestion = question;
    return probes.probe(pauseMillis, question, urls, granting, line);
  }

  private JoinStep ranBefore(long id) {
    return refused(JoinGrants.ranBefore(settings.name(), id), id);
  }

  private JoinStep refused(String reason, long declinedId) {
    return new JoinStep.Refused(
        Text.format(
            "data directory %s is empty, and %s must not join: %s",
            settings.dataDir(), settings.name(), reason),
        declinedId);
  }

  static List<String> urlsOf(List<DiscoveryResult.Peer> peers) {
    return peers.stream().flatMap(peer -> peer.peerUrls().stream()).toList();
  }

  private static List<String> names(List<DiscoveryResult.Peer> peers) {
    return peers.stream().map(DiscoveryResult.Peer::name).distinct().sorted().toList();
  }
}
