/**
 * Decides which members vote, so that the cluster tolerates as many failures as it can.
 *
 * <p>Start with {@link io.balsa.engine.membership.control.MembershipController}. It runs on the
 * leader of a managed cluster, and promotes, demotes and removes members. In a manual cluster with
 * discovery, a learner proposes its own promotion with {@link
 * io.balsa.engine.membership.control.Promotion}. In both modes, the leader's {@link
 * io.balsa.engine.membership.control.ChangeGuard} refuses a change after which the cluster could
 * not serve.
 *
 * <p>Every member uses {@link io.balsa.engine.membership.control.Redundancy} to report which
 * members are silent or impaired, and how many more voters may fail.
 */
package io.balsa.engine.membership.control;
