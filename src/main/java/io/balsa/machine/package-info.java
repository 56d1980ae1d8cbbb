/**
 * An application's own logic, replicated. The leader runs a {@link io.balsa.machine.Machine} for
 * each command, and replicates what it wrote. Its state is keys, so it needs no snapshot code.
 *
 * <p>The application installs its machines on every member. Once all members have reported one,
 * clients submit commands and queries by its {@link io.balsa.machine.MachineType}. {@code
 * io.balsa.machine.testkit} runs a machine on simulated clusters.
 *
 * <p>Only JDK types appear here. Start with {@link io.balsa.machine.Machine}.
 */
package io.balsa.machine;
