/**
 * Machines as cluster version 3 (release 0.3.0) has them: the log carries commands, and every
 * member runs them. It serves old logs, and a cluster whose upgrade is not complete.
 *
 * <p>Nothing here may change what a command does, or members would diverge from those of 0.3.0. So
 * the JSON codec is that release's, with all its refusals.
 *
 * <p>{@link io.balsa.engine.legacy.LoggedCommands} applies such entries, and {@link
 * io.balsa.engine.legacy.Stamping} creates them.
 */
package io.balsa.engine.legacy;
