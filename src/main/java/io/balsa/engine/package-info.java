/**
 * The engine of one member: what its objects say to each other, for all of them to see. No object
 * has a thread, clock or socket of its own. The verticles run them, and so does the simulator: what
 * is simulated is what ships.
 *
 * <ul>
 *   <li>{@link io.balsa.engine.consensus} runs the Raft core.
 *   <li>{@link io.balsa.engine.replica} applies the log and serves clients.
 *   <li>{@link io.balsa.engine.disk} writes and reads files on threads that may wait.
 *   <li>{@link io.balsa.engine.membership} decides who is a member, and which processes are heard.
 *   <li>{@link io.balsa.engine.request} is what clients ask and what they are answered.
 * </ul>
 *
 * <p>Each object is confined to one thread, takes one sealed input type in a total order, and puts
 * effects into the {@link io.balsa.engine.Outbox}. The raft loop and the replica never wait: they
 * run on event loops. Time comes in as a number.
 *
 * <p><b>Values</b> are in files ({@link io.balsa.storage.values}), recent ones also in memory. The
 * replica looks in memory only. If a value is missing there, the step ends, the replica asks the
 * value keeper for all missing values, and the work goes on when they have come. So a cold file
 * delays the work that needs it, but no event loop. An entry needs values only to compare or keep
 * them, or for the short answer that a session remembers. Memory-mapped files are not used, because
 * a page fault would stop the whole JVM. A snapshot on the disk names the places of values; other
 * members and backups get it with the values filled in, in the format of release 0.1.0.
 *
 * <p>Start with {@link io.balsa.engine.Outbox}, {@link io.balsa.engine.RaftInput} and {@link
 * io.balsa.engine.ReplicaInput}.
 */
package io.balsa.engine;
