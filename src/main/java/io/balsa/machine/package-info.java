/**
 * Replicated state machines for application logic. The leader runs a {@link
 * io.balsa.machine.Machine} for each command, and replicates what it wrote. Its state is keys, so
 * it needs no snapshot code.
 *
 * <p>The application installs its machines on every member. Once all members have reported one,
 * clients submit commands and queries by its {@link io.balsa.machine.MachineType}. {@code
 * io.balsa.machine.testkit} runs a machine on simulated clusters.
 *
 * <p>This package uses only JDK types. Unless stated otherwise, arguments must not be null, and
 * results are never null. Start with {@link io.balsa.machine.Machine}.
 *
 * <h2>Limits</h2>
 *
 * <p>A call that exceeds a limit of {@link io.balsa.machine.View} or {@link io.balsa.machine.State}
 * on lookups, reads, writes or the result is refused as {@code command-limit}. So is one that runs
 * longer than {@code machine-timeout}: 5 s by default, not counting waits for the disk. Slow code
 * delays only its own machine.
 *
 * <p>When the quota or the disk is full, a command that frees space is still accepted; others are
 * refused as {@code space-exceeded} or {@code disk-full}. While the index is nearly full, a call
 * that outlasts a compaction is refused as {@code too-many-requests}; a timer stays due, and runs
 * again.
 *
 * <p>A machine shares the member's JVM. If a command terminates the process, as an {@code
 * OutOfMemoryError} does with {@code -XX:+ExitOnOutOfMemoryError}, it can also terminate the next
 * leaders until its client gives up, but no restart replays it. A timer that does so is parked
 * after four attempts, or five if it came due together with others.
 */
package io.balsa.machine;
