/**
 * Binds each member ID to one data directory, and decides which peers a member accepts.
 *
 * <p>Raft assumes that a member never forgets a log entry or a vote. A member whose directory was
 * emptied, rolled back or cloned breaks that assumption. Each member therefore remembers the
 * directory and the latest start of each peer in {@link
 * io.balsa.engine.membership.identity.KnownDirectories}, and {@link
 * io.balsa.engine.membership.identity.PeerGate} rejects a process that does not match. {@link
 * io.balsa.engine.membership.identity.JoinHandler} uses the same records to respond to instances
 * that want to join.
 *
 * <p>These checks work only if a peer that remembers the directory is reachable. The manual's page
 * on membership lists what cannot be prevented otherwise. Start with {@link
 * io.balsa.engine.membership.identity.PeerGate}.
 */
package io.balsa.engine.membership.identity;
