/**
 * Links that fail on demand, for the tests of the client's protocols.
 *
 * <p>Start with {@link io.balsa.client.faulty.FaultyLink}. {@link io.balsa.sim.ClientCluster}
 * provides one in virtual time. {@link io.balsa.client.faulty.MemberLinks} provides one to a real
 * member, for tests of threads, Vert.x contexts or sockets.
 */
package io.balsa.client.faulty;
