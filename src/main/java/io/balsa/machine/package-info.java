/**
 * An application's own logic, replicated. A {@link io.balsa.machine.Machine} runs on every member
 * in log order and keeps its state in keys, so it needs no snapshot code.
 *
 * <p>The application installs the same machines on every member. Once all members have reported
 * one, clients submit commands and queries by its {@link io.balsa.machine.MachineType}. A machine
 * must be deterministic; {@code io.balsa.machine.testkit} checks that.
 *
 * <p>Only JDK types appear here. Start with {@link io.balsa.machine.Machine}.
 */
package io.balsa.machine;
