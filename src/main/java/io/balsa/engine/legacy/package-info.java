/**
 * Runs application state machines as release 0.3.0 (cluster version 3) did: the log carries
 * commands, and every member runs them. This package is needed to replay old logs, and while a
 * cluster's upgrade is incomplete.
 *
 * <p>No change here may alter what a command does, or members would diverge from members on 0.3.0.
 * The package therefore keeps that release's JSON codec, which must also reject the same inputs.
 *
 * <p>{@link io.balsa.engine.legacy.LoggedCommands} applies such entries, and {@link
 * io.balsa.engine.legacy.Stamping} creates them.
 */
package io.balsa.engine.legacy;
