/**
 * The consensus of one member: gives the Raft core its messages and ticks, and hands what the core
 * decides to the disk, the peers and the replica.
 *
 * <p>The caller gives all inputs to one {@link io.balsa.engine.consensus.RaftLoop} on one thread
 * and calls {@code flush} after one or several of them. It must deliver what the loop puts into the
 * {@link io.balsa.engine.Outbox} in order, and may not do so before the call has returned.
 *
 * <p>The core knows nothing of leader priorities. {@link io.balsa.engine.consensus.Priorities}
 * exchanges them, {@link io.balsa.engine.consensus.Handover} acts on them while there is a leader,
 * and {@link io.balsa.engine.consensus.Succession} and {@link io.balsa.engine.consensus.Precedence}
 * while there is none. What members tell each other outside Raft is a {@link
 * io.balsa.engine.PeerSignal}.
 *
 * <p>Each member reports on itself by {@link io.balsa.engine.consensus.ConditionReports}. From that
 * and the log's progress, the leader's {@link io.balsa.engine.consensus.ImpairmentDetector} finds
 * the members that do not work.
 *
 * <p>{@link io.balsa.engine.consensus.PeerMessageOptimizer} saves messages of single requests, also
 * outside the core.
 *
 * <p>Start with {@link io.balsa.engine.consensus.RaftLoop}.
 */
package io.balsa.engine.consensus;
