/**
 * End-to-end tests: real server processes from {@code target/balsa.jar}, real sockets, real files,
 * killed for real. Those without the tag {@code extended} or {@code slow} run in Maven's
 * integration-test phase, after the jar is packaged.
 *
 * <p>A test declares a {@link io.balsa.cluster.Servers} extension, which ends every process and
 * keeps all files under {@code target/cluster/}, and asks it for a {@link
 * io.balsa.cluster.TestCluster} or a single {@link io.balsa.cluster.ServerProcess}. Requests go by
 * {@link io.balsa.cluster.ClientPort}, which tells applied, refused and unknown apart; a test
 * resolves what is unknown by reading. Those who do not behave are a {@link
 * io.balsa.cluster.Crowd}, beside which a {@link io.balsa.cluster.GoodClient} must be served.
 * Random choices come from {@link io.balsa.kit.Seed}.
 *
 * <p>Harm is done by signals ({@link io.balsa.cluster.ServerProcess}), between a server and its
 * disk ({@link io.balsa.cluster.Strace}, {@link io.balsa.cluster.SmallDisk}) and between members
 * ({@link io.balsa.cluster.Network}). {@link io.balsa.cluster.ChaosTest} mixes all of it and judges
 * by the checkers of {@link io.balsa.history}. {@link io.balsa.cluster.JetcdTest} has a client of
 * etcd, of which {@link io.balsa.jetcd} tells more.
 *
 * <p>Servers load an application's machines from the test classes. {@link
 * io.balsa.cluster.MachineChaosTest} runs a correct one under the same faults, and {@link
 * io.balsa.cluster.MachineFaultsTest} one with planted faults.
 *
 * <p>Applications that embed a member are each a {@link io.balsa.cluster.MavenProject}, built with
 * a {@link io.balsa.cluster.MavenRepository} of the test's own.
 *
 * <p>The seed also decides how many {@link io.balsa.cluster.Processors} the servers of a test see.
 * Claims about time go through {@link io.balsa.kit.TimeLimits}.
 *
 * <p>{@code src/test/run CLASS} runs one test, without packaging. A class has the tag {@code
 * packaged} if it needs the files of {@code mvn package} all the same, and {@code network} if it
 * needs a network namespace. A {@link io.balsa.cluster.Release} has the jar of an earlier release.
 */
package io.balsa.cluster;
