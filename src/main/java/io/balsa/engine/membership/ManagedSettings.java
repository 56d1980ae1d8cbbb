package io.balsa.engine.membership;

import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a member with {@code membership=managed}.
 *
 * @param token the cluster's name; processes with another one are ignored
 * @param instancesMin the fewest instances that the team runs: a founding needs that many, and
 *     announced stops leave that many voters
 * @param voters the target number of voters
 * @param zone its failure domain; empty for none
 * @param node the machine that it runs on, a failure domain within the zone; empty for none
 * @param bootstrapUntilMillis the time of day until which it may found a cluster; {@link
 *     #BOOTSTRAP_NEVER} or {@link #BOOTSTRAP_ALWAYS}
 * @param isAlone whether it has no way to find peers, and so founds without asking
 * @param voterTimeoutMillis a voter that is silent or does not work for so long loses its vote to a
 *     learner
 * @param upgradeDelayMillis how long the cluster version stays after the last member's upgrade
 * @param restore present if a new cluster must begin with a backup
 * @param recovery present if a person has given up a lost majority
 * @param hasSecret whether it has a cluster secret, and so was meant to have peers
 * @param mistakes in its settings, each with its cure. With any, it refuses to found a cluster
 */
public record ManagedSettings(
    String token,
    int instancesMin,
    int voters,
    String zone,
    String node,
    long bootstrapUntilMillis,
    boolean isAlone,
    long voterTimeoutMillis,
    long upgradeDelayMillis,
    Optional<RestoreRequest> restore,
    Optional<RecoveryRequest> recovery,
    boolean hasSecret,
    List<String> mistakes) {
  /** Without a permission to found. */
  public static final long BOOTSTRAP_NEVER = RestoreRequest.UNDATED;

  /** The team would rather start empty after a total loss than wait for a person. */
  public static final long BOOTSTRAP_ALWAYS = RestoreRequest.ALWAYS;

  /** The longest that a stopping member waits for the others to take over. */
  public static final long HANDOVER_MILLIS_MAX = 10_000;

  public ManagedSettings {
    mistakes = List.copyOf(mistakes);
  }

  /** Without a node, orders, a secret and mistakes. */
  public ManagedSettings(
      String token,
      int instancesMin,
      int voters,
      String zone,
      long bootstrapUntilMillis,
      boolean isAlone,
      long voterTimeoutMillis,
      long upgradeDelayMillis) {
    this(
        token,
        instancesMin,
        voters,
        zone,
        "",
        bootstrapUntilMillis,
        isAlone,
        voterTimeoutMillis,
        upgradeDelayMillis,
        Optional.empty(),
        Optional.empty(),
        false,
        List.of());
  }

  /** Whether a cluster that is founded at this time of day begins with a backup. */
  public boolean restores(long clockMillis) {
    return restore.filter(request -> !request.isExpired(clockMillis)).isPresent();
  }

  /** Whether it permits a founding at this time of day. */
  public boolean mayBootstrap(long clockMillis) {
    return clockMillis < bootstrapUntilMillis
        || restore.filter(request -> request.permitsBootstrap(clockMillis)).isPresent();
  }

  /** Whether it may found an empty cluster after a total loss. */
  public boolean bootstrapsAlways() {
    return bootstrapUntilMillis == BOOTSTRAP_ALWAYS;
  }

  /** The fewest voters that announced stops may leave. */
  public int votersMin() {
    return Math.min(instancesMin, voters);
  }

  /**
   * How many of these spare learners become voters next. They do so in pairs, because an even
   * number of voters tolerates no more failures than one fewer.
   */
  public int promotions(int votersNow, int spares) {
    boolean isPair = votersNow % 2 == 1 && (spares > 1 || votersNow >= votersMin());
    int count = isPair ? 2 : 1;
    return votersNow + count <= voters && count <= spares ? count : 0;
  }

  /** How long a learner must have kept up to count as steady. */
  public long steadyMillis() {
    return voterTimeoutMillis / 3;
  }
}
