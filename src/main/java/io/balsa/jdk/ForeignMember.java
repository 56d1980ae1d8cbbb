package io.balsa.jdk;

/**
 * Identifies a member of a different cluster that has come into contact with this cluster. The two
 * clusters share neither data nor locks.
 *
 * <p>A member reports such a foreign member in its status in two cases: the foreign member has
 * connected to it, or has responded at an address where it expected one of its own peers.
 *
 * @param peerClusterId the cluster ID that the foreign member uses with its peers, in lower-case
 *     hexadecimal. It may equal this cluster's ID, because two clusters that were bootstrapped with
 *     the same initial members get the same ID
 * @param name the name that the foreign member claims; may be empty
 */
public record ForeignMember(String peerClusterId, String name) {}
