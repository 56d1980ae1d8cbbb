/**
 * Holds the replicated state that says who is a member of the cluster. {@link
 * io.balsa.engine.membership.Membership} has the Raft configuration with the members' names and
 * addresses, and {@link io.balsa.engine.membership.Roster} records which managed members are
 * stopping or absent.
 *
 * <p>The member that receives a request to add, change or remove a member turns it into a
 * configuration change with {@link io.balsa.engine.membership.ChangePlanner}. The leader checks the
 * change before it appends it, and every member checks it again when it applies the entry.
 *
 * <p>The subpackages make the other decisions about membership:
 *
 * <ul>
 *   <li>{@code control} decides which members vote.
 *   <li>{@code probe} defines the requests that instances exchange outside Raft.
 *   <li>{@code identity} binds each member ID to one data directory. It uses {@code probe}.
 *   <li>{@code recovery} decides how to continue after a majority is lost. It uses {@code probe}.
 *   <li>{@code join} finds a cluster, or bootstraps a new cluster. It uses {@code probe}, {@code
 *       identity} and {@code recovery}.
 * </ul>
 *
 * <p>All these packages are pure: they have no clock, IO, thread, logger or randomness of their
 * own. The verticles and the simulator carry out their decisions.
 */
package io.balsa.engine.membership;
