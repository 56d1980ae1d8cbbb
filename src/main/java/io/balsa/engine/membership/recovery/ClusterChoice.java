package io.balsa.engine.membership.recovery;

/**
 * Holds advice text that several messages share. It is for an operator who must choose between two
 * clusters, such as the original and one that was restored from a backup.
 *
 * <p>The fencing tokens of locks must never decrease, but the newer cluster has issued higher
 * tokens than the older one. The text explains how to raise the older cluster's tokens if the
 * operator keeps that cluster.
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
