package io.balsa.engine.membership;

/**
 * The settings of a member with {@code membership=managed}.
 *
 * @param token the cluster's name; processes with another one are ignored
 * @param instancesMin the fewest instances that the team runs: a founding needs that many, and
 *     announced stops leave that many voters
 * @param voters the target number of voters
 * @param zone its failure domain; empty for none
 * @param foundsUntilMillis the time of day until which it may found a cluster; {@link
 *     #FOUNDS_NEVER} or {@link #FOUNDS_ALWAYS}
 * @param isAlone whether it has no way to find peers, and so founds without asking
 * @param voterTimeoutMillis a voter that is silent for so long loses its vote to a learner
 * @param upgradeDelayMillis how long the cluster version stays after the last member's upgrade
 */
public record ManagedSettings(
    String token,
    int instancesMin,
    int voters,
    String zone,
    long foundsUntilMillis,
    boolean isAlone,
    long voterTimeoutMillis,
    long upgradeDelayMillis) {
  /** Without a permission to found. */
  public static final long FOUNDS_NEVER = 0;

  /** The team would rather start empty after a total loss than wait for a person. */
  public static final long FOUNDS_ALWAYS = Long.MAX_VALUE;

  /** The longest that a stopping member waits for the others to take over. */
  public static final long HANDOVER_MILLIS_MAX = 10_000;

  /** Whether it may found an empty cluster after a total loss. */
  public boolean foundsAlways() {
    return foundsUntilMillis == FOUNDS_ALWAYS;
  }

  /** The fewest voters that announced stops may leave. */
  int votersMin() {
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

  /** How long a learner must have kept up to get a vote, unless a voter is stopping. */
  long steadyMillis() {
    return voterTimeoutMillis / 3;
  }
}
