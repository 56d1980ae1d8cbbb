/**
 * Decides whether a starting instance bootstraps a cluster, joins an existing cluster, waits, or
 * refuses to start.
 *
 * <p>Start with {@link io.balsa.engine.membership.join.Joining}, which has an implementation for
 * each way to find the other members. An instance probes its peers before it takes a member ID. In
 * a manual cluster with discovery, it also needs grants that no second instance can get, which
 * {@link io.balsa.engine.membership.join.JoinTally} counts.
 *
 * <p>While a managed member runs, {@link io.balsa.engine.membership.join.PeerProber} finds the
 * cluster again if the member loses contact with the leader.
 */
package io.balsa.engine.membership.join;
