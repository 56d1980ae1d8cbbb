/**
 * The fixtures that tests of more than one package share. Look here before you write one.
 *
 * <ul>
 *   <li>{@link io.balsa.kit.Await} waits for a future or a condition. Tests never sleep.
 *   <li>{@link io.balsa.kit.TimeLimits} has every upper bound on real time.
 *   <li>{@link io.balsa.kit.TempVertx} gives a test a Vert.x from vertx-junit5. Only a test of a
 *       special Vert.x makes its own, and {@code LayeringTest} must name it.
 *   <li>{@link io.balsa.kit.TempMember} gives it a real member in this JVM; {@link
 *       io.balsa.kit.TestMember} starts one with other options, or a cluster. Members in processes
 *       of their own are in {@code io.balsa.cluster}.
 *   <li>{@link io.balsa.kit.RawHttp}, {@link io.balsa.kit.RawHttp2} and {@link
 *       io.balsa.kit.EventStream} send and read exactly the bytes that a test wants.
 *   <li>{@link io.balsa.kit.Http} sends an ordinary request, {@link io.balsa.kit.RawGrpc} a gRPC
 *       call that the test frames, and {@link io.balsa.kit.FaultyProxy} freezes or cuts
 *       connections.
 *   <li>{@link io.balsa.kit.Subprocess} runs a program, such as etcdctl; {@link
 *       io.balsa.kit.LogLines} collects what is logged.
 *   <li>{@link io.balsa.kit.Ports}, {@link io.balsa.kit.Seed}, {@link io.balsa.kit.TestKeys} and
 *       {@link io.balsa.kit.TestUsers} provide ports, random seeds, certificates and users.
 * </ul>
 *
 * <p>A test or life-cycle method that takes five minutes fails with a thread dump ({@code
 * junit-platform.properties}). Tests that are named with {@code -Dtest}, as all slow suites are,
 * have no such limit.
 */
package io.balsa.kit;
