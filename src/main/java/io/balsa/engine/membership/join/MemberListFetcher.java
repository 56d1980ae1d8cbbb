package io.balsa.engine.membership.join;

import io.balsa.data.Text;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches the member list from a peer, for a newly admitted member whose log is still empty.
 * Without that list, the member could not respond to its leader.
 */
final class MemberListFetcher implements Joining {
  private final JoinSettings settings;
  private final Identity identity;
  private final ProbeTracker probes;
  private boolean hasProbed;

  MemberListFetcher(JoinSettings settings, Identity identity) {
    this.settings = settings;
    this.identity = identity;
    this.probes = new ProbeTracker(settings);
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos) {
    probes.recordRound(answers, nowNanos);
    for (ClusterDescription cluster : probes.answers(ClusterDescription.class)) {
      if (cluster.clusterId() == identity.clusterId()) {
        return new JoinStep.Admitted(identity, Optional.of(cluster));
      }
    }
    List<String> urls =
        settings.isDiscovered()
            ? DiscoveredJoining.urlsOf(discovered.others(settings))
            : StaticJoining.urlsOf(settings);
    if (!hasProbed) {
      hasProbed = true;
      return probe(0, urls, "");
    }
    if (!settings.isDiscovered()) {
      return StaticJoining.withoutCluster(probes, urls);
    }
    String line = Text.format("waiting for a member of cluster=%x", identity.clusterId());
    return probes
        .withoutDiscovery(discovered, "does not list the members yet", JoinGrants.Callee.NOBODY)
        .orElseGet(() -> probe(ProbeTracker.DISCOVERY_PAUSE_MILLIS, urls, line));
  }

  private JoinStep probe(long pauseMillis, List<String> urls, String waitingFor) {
    return probes.probe(
        pauseMillis, ProbeTracker.DESCRIBE, urls, JoinGrants.Callee.NOBODY, waitingFor);
  }
}
