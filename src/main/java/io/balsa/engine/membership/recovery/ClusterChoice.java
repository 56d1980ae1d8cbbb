package io.balsa.engine.membership.recovery;

/**
 * Holds advice text for an operator who must choose between two clusters, for example the original
 * and a restored cluster. Several messages share the text, which explains how to keep fencing
 * tokens rising if the older cluster is chosen.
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
