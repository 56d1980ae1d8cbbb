package io.balsa.raft;

import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.raft.tracker.Progress;

/**
 * Receives the core's state changes and refusals, for logs, metrics and client responses. Methods
 * are called on the core's thread in the middle of an input, so they must not block, throw or call
 * the {@link RawNode}. What they report may not be durable yet.
 *
 * <p>Together with a member's initial state, these events determine its {@link Status}, except for
 * its peers' log positions.
 */
public interface RaftObserver {
  /** Ignores all events. */
  RaftObserver NONE = new RaftObserver() {};

  /**
   * Called when the term, the role or the known leader has changed.
   *
   * @param leader 0 if none is known
   */
  default void stateChanged(long term, Role role, long leader) {}

  /**
   * Called when this member has voted for {@code member}, possibly itself. The vote is not yet
   * stored.
   */
  default void voted(long term, long member) {}

  /**
   * Called when this leader has not heard from a quorum for an election timeout, and is about to
   * step down.
   */
  default void quorumLost(long term) {}

  /** Called when the commit index has advanced to {@code index}. */
  default void commitAdvanced(long index) {}

  /** Called when the applied index has advanced to {@code index}, by entries or by a snapshot. */
  default void appliedAdvanced(long index) {}

  /** Called when a configuration change was applied. */
  default void configurationApplied(ConfState configuration) {}

  /**
   * Called when this leader refused a proposed configuration change and appended an empty entry
   * instead.
   *
   * @param proposal the entry as it was proposed
   * @param place the term and index of the empty entry
   * @param detail an explanation for logs
   */
  default void confChangeReplaced(
      Entry proposal, EntryId place, ConfChangeRefusal reason, String detail) {}

  /**
   * Called when this member refused a proposal.
   *
   * @param count the number of entries in it
   */
  default void proposalDropped(ProposalDroppedException.Reason reason, int count) {}

  /**
   * Called when a leader's snapshot has replaced the log and the configuration; it is still to be
   * stored.
   */
  default void snapshotRestored(Snapshot snapshot) {}

  /** Called when a leader's snapshot is durable. */
  default void snapshotStored(Snapshot snapshot) {}

  /**
   * Called when the {@linkplain Progress#state() replication state} of {@code member} changed on
   * this leader. At the start of a term every other member is in the probe state, without a call.
   *
   * @param progress the core's own object: read it during this call only, and do not change it
   */
  default void progressChanged(long member, Progress progress) {}

  /**
   * Called when a leadership transfer started or ended on this leader.
   *
   * @param transferee the target, or 0 if the transfer timed out, was cancelled, or this member is
   *     no longer the leader
   */
  default void transferChanged(long transferee) {}

  /**
   * Called when this leader sent heartbeats to confirm its leadership for a read.
   *
   * @param position the read's sequence number in this term
   * @param index its read index
   */
  default void readRoundStarted(long position, long index) {}

  /** Called when a quorum confirmed this leader, and {@code reads} reads are answered. */
  default void readRoundConfirmed(int reads) {}

  /**
   * Called when this member is no longer the leader, and {@code reads} pending reads will not be
   * answered.
   */
  default void readsLost(int reads) {}

  /**
   * Called at most once, when the leader's log lacks an entry that this member has committed. That
   * happens only if members have lost stored data, for example by starting from old copies of it.
   *
   * <p>The application must stop serving its state. From now on the node responds to no message,
   * neither votes nor campaigns, and completes no read. It still tracks the leader, and forwards
   * proposals to it.
   *
   * @param index a committed index at which the logs differ; they may differ earlier too
   */
  default void logContradicted(long leader, long index) {}

  /**
   * Called when a message is ignored.
   *
   * @param reason an explanation for logs
   */
  default void messageIgnored(Message message, String reason) {}
}
