package io.balsa.engine.membership;

import io.balsa.storage.Identity;
import java.util.Map;
import java.util.Set;

/**
 * How a process finds its place in a cluster, in rounds of questions. The caller begins with no
 * answers, and follows the steps until one is not an {@link JoinStep.Ask}.
 *
 * <p>While a process without data waits, it must answer on its peer port that it has none.
 * Otherwise two such processes would each take the other for a slow member.
 */
public interface Joining {
  /** The file in the data directory that has the ids of {@link JoinStep.Refused#declined}. */
  String DECLINED_FILE = "declined";

  /**
   * For an empty data directory.
   *
   * @param nonce of the directory, see {@link JoinGrants}; used with discovery only
   * @param declined by earlier starts
   */
  static Joining ofEmpty(JoinSettings settings, long nonce, Set<Long> declined) {
    return settings.isDiscovered()
        ? new DiscoveredJoining(settings, nonce, declined)
        : new StaticJoining(settings, declined);
  }

  /** For a member that was admitted, but whose log does not list the members yet. */
  static Joining ofAdmitted(JoinSettings settings, Identity identity) {
    return new Introduction(settings, identity);
  }

  /**
   * Decides the next step.
   *
   * @param answers to the last step, by URL and in its order
   */
  JoinStep next(Map<String, PeerAnswer> answers, Sight sight, long nowNanos);
}
