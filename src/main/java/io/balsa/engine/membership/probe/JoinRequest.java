package io.balsa.engine.membership.probe;

/**
 * A process claims a member id. Answered by a {@link JoinAnswer}.
 *
 * @param clusterId the cluster to join
 * @param memberId the id that it claims
 * @param name the name of that member
 * @param nonce identifies the data directory of the process
 */
public record JoinRequest(long clusterId, long memberId, String name, long nonce)
    implements PeerQuestion {}
