/**
 * The verticles of one member and their wiring: consumers, timers and threads around engine objects
 * that know none of them. A verticle makes no decision.
 *
 * <p>All verticles of a member share its {@link io.balsa.bus.Addresses}. A message to an address
 * without a consumer is lost, so receivers are deployed before senders and undeployed in the
 * opposite order.
 *
 * <p>Start with {@link io.balsa.verticle.MemberVerticles} and {@link
 * io.balsa.verticle.ClientVerticles}; then {@link io.balsa.verticle.ApiVerticle} for client
 * requests, and {@link io.balsa.verticle.PeerVerticle} for messages of other members.
 */
package io.balsa.verticle;
