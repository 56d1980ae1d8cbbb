/**
 * Runs the application's code for one command, timer or query, and keeps it within its limits.
 *
 * <p>The replica creates a {@link io.balsa.engine.machine.MachineRun} and hands it out through a
 * {@link io.balsa.engine.machine.Lane}. Its driver executes it on another thread, so slow code
 * delays neither heartbeats nor other requests. That thread reads the store directly, and holds the
 * replica's lock for each read. It never changes the store: its writes are staged.
 *
 * <p>Start with {@link io.balsa.engine.machine.MachineRun}.
 */
package io.balsa.engine.machine;
