/**
 * The life cycle of one member in a Vert.x: opens its data directory, founds or joins a cluster,
 * deploys its verticles, and stops. Callable from any thread.
 *
 * <p>A member with an empty data directory joins by {@code StaticJoining} if its configuration
 * lists the others, or by {@code DiscoveredJoining}.
 *
 * <p>Start with {@link io.balsa.member.Member}.
 */
package io.balsa.member;
