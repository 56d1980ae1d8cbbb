package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.PlaceSearch;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import java.util.List;

/** All inputs of the replica, in one total order. */
public sealed interface ReplicaInput {
  /** An input that concerns the files of snapshots or values. */
  sealed interface OfFiles extends ReplicaInput {}

  /** Time has passed: checks deadlines, leases and retries. */
  record Tick() implements ReplicaInput {}

  /**
   * Requests of one client of the replica.
   *
   * @param answerTo the address that answers and watch events go to
   * @param sentNanos when they were sent, by the clock of the replica; 0: just now
   */
  record Calls(String answerTo, List<Call> calls, long sentNanos) implements ReplicaInput {
    public Calls {
      calls = List.copyOf(calls);
    }

    /** Requests that were sent just now. */
    public Calls(String answerTo, List<Call> calls) {
      this(answerTo, calls, 0);
    }
  }

  /** The client behind this address is gone; its watches end. */
  record ClientGone(String answerTo) implements ReplicaInput {}

  /** Committed entries to apply, in order. */
  record Committed(Message.StorageApply batch) implements ReplicaInput {}

  /** The disk has made a part of the log durable, and took so long that clients notice. */
  record DiskWaited(long nanos) implements ReplicaInput {}

  /** Reads of these contexts may be served once the index is applied. */
  record ReadReady(long context, long index) implements ReplicaInput {}

  /** The raft loop refused these proposals: they will never be in any log. */
  record Refused(List<Long> proposals, String code, String detail) implements ReplicaInput {
    public Refused {
      proposals = List.copyOf(proposals);
    }
  }

  /** A member's {@link MachineEntry.Submission}s for one machine and the leader of this term. */
  record Submitted(long term, List<Entry> entries) implements ReplicaInput {
    public Submitted {
      entries = List.copyOf(entries);
    }
  }

  /** The state of consensus has changed. Figures such as indexes are reported once in a tick. */
  record RaftChanged(RaftView view) implements ReplicaInput {}

  /**
   * A snapshot from another member is durable, with its values in these new segments. Consensus may
   * never have it installed.
   */
  record SnapshotReceived(long index, List<Long> segments) implements OfFiles {
    public SnapshotReceived {
      segments = List.copyOf(segments);
    }
  }

  /** A snapshot from the leader is durable and marked in the log: restore it. */
  record Install(Snapshot snapshot) implements OfFiles {}

  /**
   * The leader's log lacks the entry that this member has committed at {@code index}. The member
   * has diverged, and commits nothing more.
   */
  record LogContradicted(long index) implements ReplicaInput {}

  /** The newest snapshot is damaged: take another, even of the same state. */
  record SnapshotLost() implements OfFiles {}

  /**
   * A snapshot was marked in the log, and older ones were deleted.
   *
   * @param oldest the index of the oldest one that the member may still start from
   */
  record SnapshotsKept(long oldest) implements OfFiles {}

  /** The answer to a {@link DiskInput.ReadSnapshot}. */
  record SnapshotRead(SnapshotIo answer) implements OfFiles {}

  /** The answer to a {@link DiskInput.WriteSnapshot}. */
  record SnapshotWritten(SnapshotIo answer) implements OfFiles {}

  /** The disk is full, and a log segment can go when all kept snapshots have reached this index. */
  record SnapshotWanted(long index) implements OfFiles {}

  /** What the log writer did since start. */
  record WalReport(Reply.Wal wal) implements ReplicaInput {}

  /** The value keeper has written, read or forced values. */
  record Values(ValueIo answer) implements OfFiles {}

  /** Another member asks for the values of these puts; the answer is {@link PeerInput.Lent}. */
  record Lend(long ticket, List<PlaceSearch.Put> puts) implements OfFiles {
    public Lend {
      puts = List.copyOf(puts);
    }
  }

  /**
   * The outcome of a {@link PeerInput.Borrow}.
   *
   * @param values in the order of the puts, empty where the member has none; no values at all if it
   *     did not answer
   */
  record Borrowed(long member, List<PlaceSearch.Put> puts, List<Bytes> values) implements OfFiles {
    public Borrowed {
      puts = List.copyOf(puts);
      values = List.copyOf(values);
    }
  }

  /** The member has looked at its surroundings. */
  record Looked(Reply.Surroundings surroundings) implements ReplicaInput {}

  /**
   * The member will stop soon, and goes on serving until then. {@link Outbox#dismissed} follows,
   * unless its cluster takes too long.
   */
  record Leave() implements ReplicaInput {}

  /** What a person can do about the lost quorum of a managed cluster; empty if nothing is known. */
  record WayOut(String advice) implements ReplicaInput {}

  /** Which advertised addresses do not lead to their members, and the cure; empty if all do. */
  record AddressesChecked(String warning) implements ReplicaInput {}

  /** The process has not run for at least so long, while this member was the leader. */
  record LeaderPaused(long nanos) implements ReplicaInput {}

  /** The member is stopping: refuse what is pending. */
  record Stop() implements ReplicaInput {}

  /**
   * A {@link Stop} after which the disk is still there, so that a last snapshot can spare the next
   * start the replay. The raft loop has ended.
   */
  record StopInOrder() implements ReplicaInput {}
}
