package io.balsa.engine.membership.identity;

/**
 * Identifies a peer by its cluster, its member ID and the history of its data directory. The peer
 * sends this claim at the start of a message stream, and the receiver checks it before accepting
 * any Raft message.
 *
 * @param name used only in log and error messages
 */
public record PeerIdentity(
    long clusterId, long member, String name, DirectoryHistory directoryHistory) {}
