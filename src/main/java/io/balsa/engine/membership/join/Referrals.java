package io.balsa.engine.membership.join;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses addresses to ask beside the seeds, which may name only some instances. They come from the
 * newest list of members: all voters, since one of them leads, and a few learners in turn, which
 * may know newer voters. So their number does not grow with the fleet.
 */
final class Referrals {
  private static final int LEARNERS_PER_ROUND = 2;

  private final List<String> ownUrls;
  private int nextLearner;

  Referrals(JoinSettings joinSettings) {
    this.ownUrls = joinSettings.peerUrls();
  }

  /** The description to trust most: that of a member with a leader, then the most recent one. */
  static Optional<ClusterDescription> newest(Collection<ClusterDescription> known) {
    return known.stream()
        .max(
            Comparator.comparing((ClusterDescription each) -> each.pulse().isLed())
                .thenComparingLong(each -> each.pulse().appliedIndex()));
  }

  /**
   * The addresses for the next round.
   *
   * @param seeds are asked anyway, and so left out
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
}
