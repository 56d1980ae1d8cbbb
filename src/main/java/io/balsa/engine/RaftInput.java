package io.balsa.engine;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Trace;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DiskUse;
import java.util.List;
import java.util.Map;

/** All inputs of the raft loop, in one total order. */
public sealed interface RaftInput {
  /** One tick of the clock has passed. */
  record Tick() implements RaftInput {}

  /** The process has not run for at least so long. */
  record Paused(long nanos) implements RaftInput {}

  /** The messages that the raft loop holds back have waited long enough. */
  record HoldEnded() implements RaftInput {}

  /** Whether this member has watchers or lock waiters; it starts without. */
  record Watched(boolean isWatched) implements RaftInput {}

  /**
   * This member runs in managed mode.
   *
   * @param node the machine that it runs on; empty for none
   * @param voterTimeoutElections the voter timeout, in election timeouts
   */
  record Managed(String node, double voterTimeoutElections) implements RaftInput {}

  /** Messages from one peer, in the order of its stream. */
  record FromPeer(List<Message> messages) implements RaftInput {
    public FromPeer {
      messages = List.copyOf(messages);
    }
  }

  /** Messages to {@code member} are being lost. */
  record Unreachable(long member) implements RaftInput {}

  /** The process of {@code member}, to which there was a stream, has ended. */
  record Gone(long member) implements RaftInput {}

  /** The snapshot stream to {@code member} has ended, well or not. */
  record SnapshotSent(long member, boolean delivered) implements RaftInput {}

  /** The entries of a {@link DiskInput.ReadLog}; none if the disk does not have them. */
  record LogRead(long member, List<Entry> entries) implements RaftInput {
    public LogRead {
      entries = List.copyOf(entries);
    }
  }

  /** These batches are durable, in order: their responses may be sent. */
  record Stored(List<Message.StorageAppend> batches) implements RaftInput {
    public Stored {
      batches = List.copyOf(batches);
    }
  }

  /**
   * The replica applied everything up to the end of the batch.
   *
   * @param confChanges one for each configuration entry of the batch, in order: the change, or one
   *     whose operations name no member where the state machine refused it
   */
  record Applied(Message.StorageApply batch, List<ConfChange> confChanges) implements RaftInput {
    public Applied {
      confChanges = List.copyOf(confChanges);
    }
  }

  /** A snapshot of this member's own state is durable: the log before it may be deleted. */
  record SnapshotTaken(Snapshot snapshot) implements RaftInput {}

  /** A snapshot on this member's disk is damaged: it must not be sent to other members. */
  record SnapshotDamaged(EntryId last) implements RaftInput {}

  /**
   * Commands of this member's clients, in order, for the leader of just this term: in any other
   * term they are refused, so that a proposal whose term has passed is known never to be applied.
   *
   * @param traces of those that are traced, by the number of the proposal
   */
  record Propose(long term, List<Entry> entries, Map<Long, Trace> traces) implements RaftInput {
    public Propose {
      entries = List.copyOf(entries);
      traces = Map.copyOf(traces);
    }

    /** Commands that are not traced. */
    public Propose(long term, List<Entry> entries) {
      this(term, entries, Map.of());
    }
  }

  /** This leader will never run these {@link ReplicaInput.Submitted} requests of a member. */
  record Refuse(long member, List<Long> numbers, Refusal refusal, String detail)
      implements RaftInput {
    public Refuse {
      numbers = List.copyOf(numbers);
    }
  }

  /** Asks for a read index; answered with the same context. */
  record ReadIndex(long context) implements RaftInput {}

  /** Hands leadership over, for an operator or after {@link Stopping}; 0 chooses the best voter. */
  record TransferLeader(long member) implements RaftInput {}

  /** This member has begun to stop: it should not be handed leadership for its priority. */
  record Stopping() implements RaftInput {}

  /**
   * The disk was measured.
   *
   * @param full whether commands that store more must be refused
   * @param roomBytes that may be written before it is full
   * @param reserveBytes that may be written before the rest must be left to what frees space
   */
  record DiskSpace(boolean full, long roomBytes, long reserveBytes) implements RaftInput {
    /** A disk that has just become full, or one with room for anything. */
    public DiskSpace(boolean full) {
      this(full, full ? 0 : Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Whether the leader should send no more commands that store more. */
    public boolean exhausted() {
      return reserveBytes < 0;
    }
  }

  /**
   * This member's state differs from the majority's. Until the process ends, the member votes and
   * stores the log, but hands leadership over and sends no snapshot to another member.
   */
  record Diverged() implements RaftInput {}

  /** A peer reports that the log has removed this member. */
  record Removed() implements RaftInput {}

  /** A peer reports that another cluster took the place of this member's, without it. */
  record Replaced(long cluster) implements RaftInput {}

  /** What the files of log and snapshots take now. */
  record DiskReport(DiskUse use) implements RaftInput {}
}
