package io.balsa.engine.membership.recovery;

/**
 * Holds advice text that several messages share. It is for an operator who must choose between two
 * clusters, such as the original and one that was restored from a backup.
 *
 * <p>A lock's fencing token is a revision of the store, and tokens must never decrease. A restore
 * makes the revision jump ahead, so the restored cluster issues higher tokens than the original. An
 * operator who keeps the original must therefore raise its revision too. The text explains how.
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
