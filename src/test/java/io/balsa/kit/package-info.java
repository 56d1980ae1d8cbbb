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
 *   <li>{@link io.balsa.kit.TestVerticle} runs steps in a verticle. Test a promise of the Vert.x
 *       API {@link io.balsa.kit.OnEachThreadingModel}.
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
 *
 * <h2>Rules</h2>
 *
 * <p>Take random choices from {@code Seed}. It is 1 unless you pass {@code -Dseed=N}, and prints
 * the command that repeats the test. Try a fixed number of cases; only a suite's option may ask for
 * as many as fit in a time. Wait with the default deadline of {@code Await}. If the time is a
 * claim, assert it in simulated time, or take a strict and a generous bound from {@code
 * TimeLimits}. To show that a timer of the product has not fired, set that timer far beyond the
 * deadline.
 *
 * <p>Test leases, locks and sessions in virtual time, with {@code io.balsa.sim.ClientCluster},
 * unless sockets or threads are the subject. Tag a test {@code extended} if it takes more than two
 * seconds or needs other programs, and {@code slow} if only a suite should run it.
 *
 * <p>Attach a response's handlers before you send its request, or inside the request's own
 * callback, as in {@code request.send().compose(HttpClientResponse::body)}. A handler that the
 * test's thread attaches later can miss the first bytes.
 *
 * <p>Give each new queue a {@code Workload}, so that {@code GoodputTest} overloads it. {@code
 * LoadCoverageTest} fails until a new kind of request or state has a load in the suite {@code
 * budget}; a charge that stays below that suite's tolerance needs a load in {@code StateLoads} that
 * names its share.
 */
package io.balsa.kit;
