/**
 * Decides how a managed cluster continues after it has lost a majority of its voters, or all its
 * data.
 *
 * <p>Start with {@link io.balsa.engine.membership.recovery.DataCopies}, which lists the copies of
 * the data that an instance knows of. All decisions in this package read that view. A copy that
 * cannot be examined is unknown: it is named in the advice, and never taken to be absent.
 *
 * <p>A recovery continues on a surviving member, from its log or from a newer backup. {@link
 * io.balsa.engine.membership.recovery.Survivors} chooses the member, {@link
 * io.balsa.engine.membership.recovery.RecoveryAdvice} tells the operator how to request it, and
 * {@link io.balsa.engine.membership.recovery.LostQuorum} starts it.
 *
 * <p>A restore continues from a backup. Each empty instance finds its backup with {@link
 * io.balsa.engine.membership.recovery.BackupSelection}, and the instances agree on one backup with
 * {@link io.balsa.engine.membership.recovery.RestoreChoice}.
 *
 * <p>Both create a new cluster. {@link io.balsa.engine.membership.recovery.SuccessorCluster}
 * decides whether a member of the old cluster joins the new cluster or waits for an operator.
 * {@link io.balsa.engine.membership.recovery.SuccessorWait} keeps a restarting member down while
 * the new cluster does not respond.
 */
package io.balsa.engine.membership.recovery;
