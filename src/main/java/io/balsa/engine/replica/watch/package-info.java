/**
 * Serves the watches of a member's clients. Matching and flow control are in {@code mvcc.watch}.
 *
 * <p>The caller reports a change of users before it polls, so that a watch delivers no change that
 * its user may no longer see. It polls once in each turn, before the answers are sent.
 *
 * <p>Start with {@link io.balsa.engine.replica.watch.WatchDesk}.
 */
package io.balsa.engine.replica.watch;
