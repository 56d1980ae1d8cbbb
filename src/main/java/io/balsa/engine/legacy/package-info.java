/**
 * Replays the commands of state machines in logs of release 0.3.0 (cluster version 3). Such a log
 * carries the commands themselves, and every member runs them. No member writes such entries.
 *
 * <p>No change here may alter what a command does, or a replay would differ from what 0.3.0 has
 * stored. The package therefore keeps that release's JSON codec, which must also reject the same
 * inputs.
 *
 * <p>Start with {@link io.balsa.engine.legacy.LoggedCommands}, which applies the entries.
 */
package io.balsa.engine.legacy;
