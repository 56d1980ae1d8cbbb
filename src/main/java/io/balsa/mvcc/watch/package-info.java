/**
 * Watches: who wants to hear of which changes, and how far each has got.
 *
 * <p>There are no queues of events. A watch is a place in the store's history and a credit in
 * bytes; what it has not taken is read from the history when its client can take it. So a client
 * that does not read costs nothing, and falls off the end when its place is compacted.
 *
 * <p>A watch that is behind does not read the changes of other keys: it finds its own through the
 * store's index, see {@code HistoryWalk}. Lagging watches of the same keys share what one of them
 * has read.
 *
 * <p>A watch with a suffix passes over the other keys of its range as it passes over keys outside
 * the range: their values are not loaded, they take no credit, and the watch's place moves on.
 *
 * <p>Changes that are delivered and not acknowledged draw on one bounded pool for all watches. A
 * large revision is matched, measured and loaded in steps. It comes in parts to a watch that takes
 * parts; any other gets it whole, which suits only a watch of one key.
 *
 * <p>Dispatch of new revisions keeps the pace of the event loops that deliver them, but never of a
 * client: see {@code Pacing}. If revisions come faster, {@link
 * io.balsa.mvcc.watch.Watches#isBehind} tells the caller to slow down writes.
 *
 * <p>Pure and single-threaded, on the store's thread. The caller opens and closes watches, gives
 * credit as clients take what was sent, and calls {@link io.balsa.mvcc.watch.Watches#poll} after
 * applying commands, again while {@link io.balsa.mvcc.watch.Watches#hasWork}.
 *
 * <p>Start with {@link io.balsa.mvcc.watch.Watches}.
 */
package io.balsa.mvcc.watch;
