/**
 * Decides how a managed cluster continues after it has lost a majority of its voters, or all its
 * data.
 *
 * <p>A recovery continues from the log of a surviving member. {@link
 * io.balsa.engine.membership.recovery.LostQuorum} tells the operator how to request it, and {@link
 * io.balsa.engine.membership.recovery.Survivors} finds the most up-to-date log.
 *
 * <p>A restore continues from a backup. Each empty instance finds its backup with {@link
 * io.balsa.engine.membership.recovery.BackupSelection}, and the instances agree on one backup with
 * {@link io.balsa.engine.membership.recovery.RestoreChoice}.
 *
 * <p>Both create a new cluster. {@link io.balsa.engine.membership.recovery.SuccessorCluster}
 * decides whether a member of the old cluster joins the new cluster or waits for an operator.
 */
package io.balsa.engine.membership.recovery;
