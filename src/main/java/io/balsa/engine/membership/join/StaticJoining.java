package io.balsa.engine.membership.join;

import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.storage.Identity;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Bootstraps or joins a cluster whose members are listed in {@code --initial-cluster}, for a
 * process with an empty data directory.
 *
 * <p>An initial member (a founder) computes its ID from the settings. It bootstraps only when every
 * other initial member has responded or is known to be down. It refuses to start if a peer has seen
 * it run before, because it must then have lost its data. It also refuses if a peer belongs to
 * another cluster.
 *
 * <p>A member that was added later fetches its ID from a peer.
 */
final class StaticJoining implements Joining {
  static final long PAUSE_MILLIS = 1_000;
  static final long JOIN_NANOS_MAX = 30_000_000_000L;

  private static final long QUICK_PAUSE_MILLIS = 200;
  private static final long SLOW_NANOS_MAX = 120_000_000_000L;

  private final JoinSettings settings;
  private final Set<Long> declined;
  private final ProbeTracker probes;
  private final List<String> urls;

  StaticJoining(JoinSettings settings, Set<Long> declined) {
    this.settings = settings;
    this.declined = Set.copyOf(declined);
    this.probes = new ProbeTracker(settings);
    this.urls = urlsOf(settings);
  }

  static List<String> urlsOf(JoinSettings settings) {
    return settings.listedPeers().values().stream().flatMap(List::stream).toList();
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    probes.recordRound(answers, nowNanos);
    if (answers.isEmpty() && !urls.isEmpty()) {
      return probe(0, "");
    }
    List<ClusterDescription> clusters = probes.answers(ClusterDescription.class);
    return settings.isNew() ? bootstrap(clusters) : join(clusters);
  }

  private JoinStep bootstrap(List<ClusterDescription> clusters) {
    long id = settings.founder(settings.name()).orElseThrow().id();
    for (ClusterDescription cluster : clusters) {
      // A recovered cluster has another id, and has removed the members of the old one.
      if (cluster.clusterId() != settings.clusterId() && !cluster.removed().contains(id)) {
        return refuseSecondCluster(cluster);
      }
      if (cluster.member(id).isEmpty() || cluster.hasRun(id)) {
        return refuseEmptiedDirectory(id, cluster.member(id).isEmpty());
      }
    }
    if (declined.contains(id) || declined.contains(settings.clusterId())) {
      return probes.declinedEarlier(id);
    }
    Identity identity = new Identity(settings.clusterId(), id, settings.name());
    return afterAllAnswers(new JoinStep.Admitted(identity, Optional.empty()));
  }

  private JoinStep join(List<ClusterDescription> clusters) {
    if (clusters.isEmpty()) {
      return withoutCluster(probes, urls);
    }
    for (ClusterDescription cluster : clusters) {
      long id = self(cluster).map(MemberInfo::id).orElse(0L);
      // The member that answers may be behind, and list a predecessor with the same name.
      if (id == 0 || clusters.stream().anyMatch(each -> each.removed().contains(id))) {
        continue;
      }
      if (clusters.stream().anyMatch(each -> each.hasRun(id))) {
        return refuseEmptiedDirectory(id, false);
      }
      if (declined.contains(id)) {
        return probes.declinedEarlier(id);
      }
      Identity identity = new Identity(cluster.clusterId(), id, settings.name());
      JoinStep admitted = new JoinStep.Admitted(identity, Optional.of(cluster));
      // A learner has no vote to lose, and must be able to replace a member that hangs.
      return cluster.learners().contains(id) ? admitted : afterAllAnswers(admitted);
    }
    return new JoinStep.Refused(
        Text.format(
            "cluster %x has no member named %s nor one at %s: add it first (POST /v1/members)",
            clusters.get(0).clusterId(), settings.name(), settings.peerUrls()));
  }

  /** Waits a limited time for any member of the cluster to respond. */
  static JoinStep withoutCluster(ProbeTracker probes, List<String> urls) {
    if (urls.isEmpty()) {
      return new JoinStep.Refused("a member that joins needs the peer URL of another member");
    }
    if (probes.elapsedNanos() >= JOIN_NANOS_MAX) {
      return new JoinStep.Refused("no member of the cluster responds at " + urls);
    }
    String line = "waiting for a member of the cluster to respond urls=" + urls;
    return probes.probe(PAUSE_MILLIS, ProbeTracker.DESCRIBE, urls, JoinGrants.Callee.NOBODY, line);
  }

  /** Returns the step only once every peer that might contradict it has responded or is down. */
  private JoinStep afterAllAnswers(JoinStep step) {
    JoinStep next = step;
    for (Map.Entry<String, List<String>> peer : settings.listedPeers().entrySet()) {
      PeerAnswer.None doubt = probes.doubt(peer.getValue()).orElse(null);
      if (doubt == null) {
        continue;
      }
      boolean isRunning = doubt.cause() == Cause.SLOW || doubt.cause() == Cause.UNTRUSTED;
      boolean staysUntrusted =
          doubt.cause() == Cause.UNTRUSTED && peer.getValue().stream().allMatch(probes::isRepeated);
      if (staysUntrusted || probes.elapsedNanos() >= SLOW_NANOS_MAX) {
        return new JoinStep.Refused(
            Text.format(
                "data directory %s is empty, and %s, which may have the cluster's data, cannot be asked: repair or stop that process (%s)",
                settings.dataDir(), peer.getKey(), doubt.detail()));
      }
      if (isRunning) {
        String line = "waiting for founder=%s, which may have data reason=\"%s\"";
        next = probe(QUICK_PAUSE_MILLIS, Text.format(line, peer.getKey(), doubt.detail()));
      } else if (next.equals(step)) {
        next = probe(QUICK_PAUSE_MILLIS, "");
      }
    }
    return next;
  }

  private JoinStep probe(long pauseMillis, String waitingFor) {
    return probes.probe(
        pauseMillis, ProbeTracker.DESCRIBE, urls, JoinGrants.Callee.NOBODY, waitingFor);
  }

  private Optional<MemberInfo> self(ClusterDescription cluster) {
    // Match the name first, because the log may still list this address for its previous owner.
    return cluster
        .member(settings.name())
        .or(
            () ->
                cluster.members().stream()
                    .filter(member -> !Collections.disjoint(member.peerUrls(), settings.peerUrls()))
                    .findFirst());
  }

  private JoinStep refuseSecondCluster(ClusterDescription cluster) {
    String peer =
        cluster
            .member(cluster.memberId())
            .map(MemberInfo::name)
            .filter(Names::isName)
            .orElse(Long.toHexString(cluster.memberId()));
    Optional<MemberInfo> listed = self(cluster);
    String cure =
        listed.isEmpty()
            ? Text.format(
                "add %s to it as a learner (POST /v1/members), start it with initial-cluster-state=existing, and promote it",
                settings.name())
            : cluster.hasRun(listed.get().id())
                ? Text.format(
                    "%s has been running before: restore its data directory, or remove it, add it again, and start it with initial-cluster-state=existing",
                    settings.name())
                : "start it with initial-cluster-state=existing, or with the founders and the token of the others";
    return new JoinStep.Refused(
        Text.format(
            "data directory %s is empty, and founding would start a second cluster: founder %s is a member of cluster %x, but the settings name cluster %x; to join that cluster, %s",
            settings.dataDir(), peer, cluster.clusterId(), settings.clusterId(), cure),
        // Do not decline for good if the other cluster has no history: its settings may just be
        // wrong.
        ClusterDescription.hasHistory(cluster.members()) ? settings.clusterId() : 0);
  }

  private JoinStep refuseEmptiedDirectory(long id, boolean removed) {
    return new JoinStep.Refused(
        Text.format(
            "data directory %s is empty, but member %s (%x) %s, and start it with initial-cluster-state=existing",
            settings.dataDir(),
            settings.name(),
            id,
            removed
                ? "was removed from the cluster: add it again"
                : "has been running before: restore its data directory, or remove it, add it again"),
        id);
  }
}
