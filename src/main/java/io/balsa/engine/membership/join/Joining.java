package io.balsa.engine.membership.join;

import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.identity.StartupLogState;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.recovery.BackupView;
import io.balsa.storage.Identity;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * How a process finds its place in a cluster, in rounds of questions. The caller begins with no
 * answers, and follows the steps until one is not an {@link JoinStep.ProbeRound}.
 *
 * <p>While a process without data waits, it must answer on its peer port that it has none.
 * Otherwise two such processes would each take the other for a slow member.
 */
public interface Joining {

  /**
   * For an empty data directory.
   *
   * @param nonce of the directory, see {@code JoinGrants}; used with discovery only
   * @param declined by earlier starts
   */
  static Joining ofEmpty(JoinSettings settings, long nonce, Set<Long> declined) {
    return settings.isDiscovered()
        ? new DiscoveredJoining(settings, nonce, declined)
        : new StaticJoining(settings, declined);
  }

  /** For a member that was admitted, but whose log does not list the members yet. */
  static Joining ofAdmitted(JoinSettings settings, Identity identity) {
    return new MemberListFetcher(settings, identity);
  }

  /**
   * For a managed data directory that is empty or damaged. It ends with {@link JoinStep.Admitted},
   * and only then may damaged files be moved; or with {@link JoinStep.Restore} or {@link
   * JoinStep.Refused}.
   *
   * @param clockMillis gives the time of day
   * @param backups is asked only while no cluster is in sight
   */
  static Joining ofManaged(
      JoinSettings joinSettings,
      ManagedSettings settings,
      JoinReason joinReason,
      RandomGenerator random,
      LongSupplier clockMillis,
      BackupView backups) {
    return new ManagedJoining(joinSettings, settings, joinReason, random, clockMillis, backups);
  }

  /**
   * For a managed member whose store is open, and which was not just admitted. It runs before the
   * transport does, so the caller answers on the peer port. It ends with {@link JoinStep.Admitted},
   * mostly at once, or with {@link JoinStep.Outdated} or {@link JoinStep.Replaced}.
   */
  static Joining ofRestart(
      JoinSettings joinSettings,
      ManagedSettings settings,
      Identity identity,
      StartupLogState logState,
      RandomGenerator random) {
    return new RestartCheck(joinSettings, settings, identity, logState, random);
  }

  /**
   * Whether the next step depends on its {@link DiscoveryResult}. If not, the caller can spare the
   * lookup.
   */
  default boolean needsDiscovery(long nowNanos) {
    return true;
  }

  /**
   * Decides the next step.
   *
   * @param answers to the last step, by URL and in its order
   */
  JoinStep next(Map<String, PeerAnswer> answers, DiscoveryResult discovered, long nowNanos);
}
