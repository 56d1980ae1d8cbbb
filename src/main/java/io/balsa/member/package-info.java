/**
 * The life cycle of one member in a Vert.x: opens its data directory, founds or joins a cluster,
 * deploys its verticles, and stops. Callable from any thread.
 *
 * <p>{@link io.balsa.member.Member} owns what lasts: addresses, certificates and client ports. A
 * {@code MemberRuntime} runs the store, the transport and the engine under one member ID. Between
 * them is a {@code MemberRunner}: a {@code ManualMemberRunner} has one runtime, and a {@code
 * ManagedMemberRunner} begins as many as its {@link io.balsa.engine.life.LifeCycle} asks for, each
 * in a {@code ManagedRun}.
 *
 * <p>{@code JoinDriver} asks the questions of {@link io.balsa.engine.membership.join.Joining},
 * which decides.
 *
 * <p>Start with {@link io.balsa.member.Member}.
 */
package io.balsa.member;
