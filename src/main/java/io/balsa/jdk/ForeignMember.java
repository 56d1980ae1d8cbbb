package io.balsa.jdk;

/**
 * A member of another cluster that has called the reporting member, or has answered at the address
 * of one of its peers. The two clusters share neither data nor locks.
 *
 * @param peerClusterId the ID by which its cluster's members know each other, in lower-case
 *     hexadecimal. It equals the reporting member's if the same founders have founded twice
 * @param name the name that it claims; may be empty
 */
public record ForeignMember(String peerClusterId, String name) {}
