/**
 * Serves the watches of a member's clients. Matching and flow control are in {@code mvcc.watch}.
 *
 * <p>The caller polls for events once in each turn of the replica, before replies are sent. It must
 * first report any change of users, so that a watch never delivers an event that its user may no
 * longer see.
 *
 * <p>Start with {@link io.balsa.engine.replica.watch.WatchDesk}.
 */
package io.balsa.engine.replica.watch;
