/**
 * The replicated state of one member, and everything that serves clients from it.
 *
 * <p>The caller opens the member's store, reads a {@link io.balsa.engine.replica.snapshot.Recovery}
 * from it, and starts a {@link io.balsa.engine.replica.Replica} with that. It gives all inputs to
 * the replica on one thread, calls {@code flush} after one or several of them, and again while the
 * replica has more work. Nothing here blocks: long work is done in steps, and a step ends where it
 * needs a value from the disk. An idle replica gets one tick a second, so a part that waits for a
 * time must ask for the {@link io.balsa.engine.replica.state.NextTick}.
 *
 * <p>Each subject has a folder, which imports only those above it in this list:
 *
 * <ul>
 *   <li>{@code replication}: proposals and read rounds; knows nothing of keys
 *   <li>{@code state}: the state machine
 *   <li>{@code cluster}: what members agree on among themselves
 *   <li>{@code store}: admission, reads, leases and backups of clients
 *   <li>{@code watch}: their watches
 *   <li>{@code lock}: their waits for locks
 *   <li>{@code machine}: the application's commands, timers and queries
 *   <li>{@code snapshot}: the state on the disk
 *   <li>{@code status}: status and warnings
 * </ul>
 *
 * <p>Start with {@link io.balsa.engine.replica.Replica}, which orders the steps of a turn. {@code
 * ReplicaParts} connects the parts and tells them of events: a new part is added to its list.
 * {@code RequestHandler} takes a request in, {@code RequestRouter} names the part that serves it,
 * and {@code Applier} answers it once its entry is committed.
 */
package io.balsa.engine.replica;
