/**
 * Runs one member in Vert.x: consumers, timers, sockets and threads around engine objects that know
 * none of them. A verticle makes no decision.
 *
 * <p>All verticles of a member share its {@link io.balsa.bus.Addresses}. A message to an address
 * without a consumer is lost, so {@link io.balsa.verticle.MemberVerticles} deploys receivers before
 * senders and undeploys them in the opposite order.
 *
 * <p>A member with an empty data directory joins its cluster by {@link
 * io.balsa.member.StaticJoining} if its configuration lists the others, or by {@link
 * io.balsa.member.DiscoveredJoining}.
 *
 * <p>Start with {@link io.balsa.member.Member}; then {@link io.balsa.verticle.ApiVerticle} for
 * requests of clients, and {@link io.balsa.verticle.PeerVerticle} for messages of other members.
 */
package io.balsa.verticle;
