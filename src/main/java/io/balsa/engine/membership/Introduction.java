package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out who the members are, for one that must answer its leader before it has a log. */
final class Introduction implements Joining {
  private final JoinSettings settings;
  private final Identity identity;
  private final Survey survey;
  private boolean hasAsked;

  Introduction(JoinSettings settings, Identity identity) {
    this.settings = settings;
    this.identity = identity;
    this.survey = new Survey(settings);
  }

  @Override
  public JoinStep next(Map<String, PeerAnswer> answers, Sight sight, long nowNanos) {
    survey.take(answers, nowNanos);
    for (ClusterDescription cluster : survey.answers(ClusterDescription.class)) {
      if (cluster.clusterId() == identity.clusterId()) {
        return new JoinStep.Admitted(identity, Optional.of(cluster));
      }
    }
    List<String> urls =
        settings.isDiscovered()
            ? DiscoveredJoining.urlsOf(sight.others(settings))
            : StaticJoining.urlsOf(settings);
    if (!hasAsked) {
      hasAsked = true;
      return ask(0, urls, "");
    }
    if (!settings.isDiscovered()) {
      return StaticJoining.withoutCluster(survey, urls);
    }
    String line = Text.format("waiting for a member of cluster=%x", identity.clusterId());
    return survey
        .withoutDiscovery(sight, "does not list the members yet", JoinGrants.Callee.NOBODY)
        .orElseGet(() -> ask(DiscoveredJoining.PAUSE_MILLIS, urls, line));
  }

  private JoinStep ask(long pauseMillis, List<String> urls, String waitingFor) {
    return survey.ask(pauseMillis, Survey.DESCRIBE, urls, JoinGrants.Callee.NOBODY, waitingFor);
  }
}
