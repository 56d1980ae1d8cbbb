package io.balsa.engine.membership.recovery;

/**
 * Holds the steps that every message gives when it lets an operator choose the older of two
 * clusters.
 */
public final class ClusterChoice {
  /**
   * A newer cluster has issued higher fencing tokens, and only a restore raises those of the older
   * cluster.
   */
  public static final String TOKEN_STEPS =
      "keep fencing tokens rising: stop the other cluster and all writers, save a fresh backup, and restore that file; repeat that until the revision exceeds the other cluster's";

  private ClusterChoice() {}
}
