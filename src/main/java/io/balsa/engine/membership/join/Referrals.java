package io.balsa.engine.membership.join;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.PeerAnswer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses extra addresses to probe when searching for the leader. The search begins at the
 * configured addresses (the seeds), but the leader need not be among them.
 *
 * <p>The extra addresses come from the newest known member list. Each round includes all voters,
 * since one of them leads. It also includes two learners in rotation, because a learner may know of
 * newer voters. So the number of probes does not grow with the number of instances.
 *
 * <p>After the loss of a majority, any listed member may have the newest data. So this class also
 * remembers the latest response from each address, until a leader is found.
 */
final class Referrals {
  private static final int LEARNERS_PER_ROUND = 2;

  private final List<String> ownUrls;
  private int nextLearner;
  private final Map<String, PeerAnswer> remembered = new LinkedHashMap<>(); // The oldest first.

  Referrals(JoinSettings joinSettings) {
    this.ownUrls = joinSettings.peerUrls();
  }

  /**
   * Picks the most reliable description, preferring members with a leader, then the highest applied
   * index.
   */
  static Optional<ClusterDescription> newest(Collection<ClusterDescription> known) {
    return known.stream()
        .max(
            Comparator.comparing((ClusterDescription each) -> each.pulse().isLed())
                .thenComparingLong(each -> each.pulse().appliedIndex()));
  }

  /**
   * Returns the extra addresses for the next round.
   *
   * @param seeds the addresses to leave out, because they are probed anyway
   */
  List<String> next(ClusterDescription cluster, Collection<String> seeds) {
    List<String> urls = new ArrayList<>();
    List<List<String>> learners = new ArrayList<>();
    for (MemberInfo member : cluster.members()) {
      List<String> unprobed =
          member.peerUrls().stream()
              .filter(url -> !seeds.contains(url) && !ownUrls.contains(url))
              .toList();
      if (!cluster.learners().contains(member.id())) {
        urls.addAll(unprobed);
      } else if (!unprobed.isEmpty() && !cluster.pulse().isLed()) {
        learners.add(unprobed);
      }
    }
    for (int i = 0; i < Math.min(LEARNERS_PER_ROUND, learners.size()); i++) {
      urls.addAll(learners.get(Math.floorMod(nextLearner++, learners.size())));
    }
    return urls;
  }

  /** Remembers the responses that did not come from seeds. Returns all that are known now. */
  Map<String, PeerAnswer> remember(Map<String, PeerAnswer> round, Collection<String> seeds) {
    remembered.keySet().removeAll(round.keySet());
    Map<String, PeerAnswer> known = new LinkedHashMap<>(remembered);
    known.putAll(round);
    remembered.putAll(round);
    seeds.forEach(remembered::remove);
    return known;
  }

  void forget() {
    remembered.clear();
  }

  /**
   * Returns the listed addresses that have never been probed, and the address with the oldest
   * response. Forgets the responses from addresses that are no longer listed.
   */
  List<String> due(List<String> listedUrls) {
    remembered.keySet().retainAll(listedUrls);
    return Stream.concat(
            listedUrls.stream().filter(url -> !remembered.containsKey(url)),
            remembered.keySet().stream().limit(1))
        .toList();
  }
}
