/**
 * Decides who is a member: founding, admission, promotion, demotion and removal, and which
 * processes a member hears. Pure: no clock, IO, thread, logger or randomness of its own. The
 * verticles and the simulator carry out what it decides.
 *
 * <table border="1">
 * <caption>The decisions, in the order of a member's life</caption>
 * <tr><th>decision</th><th>where it is made</th><th>class</th></tr>
 * <tr><td>found, join, wait or refuse</td><td>a process with an empty directory</td>
 * <td>{@link io.balsa.engine.membership.Joining}</td></tr>
 * <tr><td>in managed mode: which backup to restore</td><td>each empty process; then all of them</td>
 * <td>{@link io.balsa.engine.membership.BackupSelection}, {@link io.balsa.engine.membership.RestoreChoice}</td></tr>
 * <tr><td>add a process that asks; which process gets an id</td><td>any member</td>
 * <td>{@link io.balsa.engine.membership.JoinHandler}, {@link io.balsa.engine.membership.JoinGrants}
 * </td></tr>
 * <tr><td>hear a process, or disqualify it</td><td>each of its peers</td>
 * <td>{@link io.balsa.engine.membership.PeerGate}</td></tr>
 * <tr><td>propose a change</td><td>the member that was asked; a learner for itself</td>
 * <td>{@link io.balsa.engine.membership.ChangePlanner}, {@link io.balsa.engine.membership.Promotion}
 * </td></tr>
 * <tr><td>in managed mode: swap, promote, dismiss or forget</td><td>the leader</td>
 * <td>{@link io.balsa.engine.membership.MembershipController}, by the {@link io.balsa.engine.membership.Roster}
 * </td></tr>
 * <tr><td>in managed mode: find the cluster again, or recover it</td>
 * <td>a member without a leader</td>
 * <td>{@link io.balsa.engine.membership.PeerProber}</td></tr>
 * <tr><td>in managed mode: follow a restored or recovered cluster, or wait</td>
 * <td>a member that returns, or has no leader</td>
 * <td>{@link io.balsa.engine.membership.SuccessorCluster}</td></tr>
 * <tr><td>let it into the log, by the members' {@link io.balsa.engine.membership.ReplicationHealth}</td>
 * <td>the leader</td><td>{@link io.balsa.engine.membership.ChangeGuard}</td></tr>
 * <tr><td>let it take effect</td><td>every member, when it applies the entry</td>
 * <td>{@link io.balsa.engine.membership.Membership}</td></tr>
 * <tr><td>who is silent or impaired, and how many more may fail</td><td>every member</td>
 * <td>{@link io.balsa.engine.membership.Redundancy}</td></tr>
 * </table>
 *
 * <p>Raft assumes that a member id is one disk that never forgets. So an id is bound to one data
 * directory twice over. A process asks before it takes an id, and with discovery it needs grants
 * that no second process can get ({@link io.balsa.engine.membership.JoinTally}). Afterwards each
 * peer remembers the directory and its last run, and hears no other. Both need a witness that can
 * be reached; the manual's page on membership lists what cannot be prevented without one.
 *
 * <p>Start with {@link io.balsa.engine.membership.Joining}, then {@link
 * io.balsa.engine.membership.PeerGate}.
 */
package io.balsa.engine.membership;
