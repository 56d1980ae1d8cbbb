package io.balsa.engine.membership.identity;

/**
 * Who a process says it is, at the beginning of a stream.
 *
 * @param name for messages only
 */
public record PeerIdentity(
    long clusterId, long member, String name, DirectoryHistory directoryHistory) {}
