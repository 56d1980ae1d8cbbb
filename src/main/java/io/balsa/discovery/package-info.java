/**
 * Finds the addresses of members. It does not decide who is a member: the log does.
 *
 * <p>An address may be old, wrong or missing, because Hazelcast prefers availability to consistency
 * and its cluster may split. So an address is only a hint, and a handshake then proves which member
 * is there. If discovery fails, {@link io.balsa.discovery.AddressBook} still has the last
 * addresses.
 *
 * <p>While Hazelcast is down, a member restarts it, with a backoff of up to 16 s. If the other
 * Hazelcast members do not admit it in time, as when many start at once, a member with an empty
 * data directory keeps trying for two minutes.
 *
 * <p>Start with {@link io.balsa.discovery.Discovery}; then {@link io.balsa.discovery.SeedDiscovery}
 * and {@link io.balsa.discovery.HazelcastDiscovery}, which implement it. The caller starts one
 * before the member, and closes it after the member has stopped.
 */
package io.balsa.discovery;
