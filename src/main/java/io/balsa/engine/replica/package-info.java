/**
 * The replicated state of one member, and everything that serves clients from it.
 *
 * <p>The caller opens the member's store, reads a {@link io.balsa.engine.replica.snapshot.Recovery}
 * from it, and starts a {@link io.balsa.engine.replica.Replica} with that. It gives all inputs to
 * the replica on one thread, calls {@code flush} after one or several of them, and again while the
 * replica has more work. Nothing here waits: long work is done in steps, and a step ends where it
 * needs a value from the disk.
 *
 * <p>Start with {@link io.balsa.engine.replica.Replica}. {@code Admission} turns requests into
 * proposals, within {@code Quota} and {@code IndexQuota}. {@code StateMachine} applies the log,
 * {@code Applier} answers, and {@code AnswerQueue} reads the items of answers. {@code
 * ClusterDuties} and {@code HashChecks} keep the members in agreement; {@code StateFiles} keeps the
 * state on the disk.
 */
package io.balsa.engine.replica;
