/**
 * The life cycle of one member in a Vert.x: opens its data directory, founds or joins a cluster,
 * deploys its verticles, and stops. Callable from any thread.
 *
 * <p>For a member with an empty data directory, {@code JoinDriver} asks the questions of {@link
 * io.balsa.engine.membership.Joining}, which decides.
 *
 * <p>Start with {@link io.balsa.member.Member}.
 */
package io.balsa.member;
