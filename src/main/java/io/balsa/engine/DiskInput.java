package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import java.util.List;

/** All inputs of the disk writer, in one total order. */
public sealed interface DiskInput {
  /**
   * Make these durable, in order, with one write and one sync; the answer is {@link
   * RaftInput.Stored}. One at a time: the raft loop gathers the next ones meanwhile.
   */
  record Append(List<Message.StorageAppend> batches) implements DiskInput {
    public Append {
      batches = List.copyOf(batches);
    }
  }

  /**
   * Asks for a {@link RaftInput.DiskReport}, and a {@link ReplicaInput.WalReport} if it has news.
   */
  record Report() implements DiskInput {}

  /** Values have taken space: measure what is left. The answer is {@link RaftInput.DiskSpace}. */
  record Measure() implements DiskInput {}

  /** Reads a part of a snapshot's file; the answer is {@link ReplicaInput.SnapshotRead}. */
  record ReadSnapshot(long ticket, EntryId last, long offset, int bytesMax) implements DiskInput {}

  /**
   * Writes a part of this member's own snapshot; the answer is {@link
   * ReplicaInput.SnapshotWritten}. Offset 0 starts over; parts come in order without holes; the one
   * marked as the end makes the whole durable under its name.
   *
   * @param origin this member's id
   * @param isCopy whether it is a second file of the newest snapshot, with the same content
   */
  record WriteSnapshot(
      long ticket,
      long origin,
      Snapshot snapshot,
      long offset,
      Bytes data,
      boolean end,
      boolean isCopy)
      implements DiskInput {}

  /**
   * Stores a part of another member's {@link ValueInput.Export}, in the same order as {@link
   * WriteSnapshot}; the answer is {@link PeerInput.SnapshotAnswer}.
   *
   * @param origin the member that streams it
   */
  record Import(long ticket, long origin, Snapshot snapshot, long offset, Bytes data, boolean end)
      implements DiskInput {}

  /** The next snapshot may take this much: the disk keeps room for it. No answer. */
  record ExpectSnapshot(long bytes) implements DiskInput {}

  /**
   * Reads committed entries for another member; the answer is {@link RaftInput.LogRead}.
   *
   * @param bytesMax of those behind the first; the entry that exceeds it is the last
   */
  record ReadLog(long member, long firstIndex, long bytesMax) implements DiskInput {}

  /** The log before this snapshot is no longer needed, nor are older snapshots. */
  record Release(Snapshot snapshot, long firstIndexNeeded) implements DiskInput {}

  /** Makes what this member knows of its peers' directories durable. No answer. */
  record KeepAcquaintances(List<String> lines) implements DiskInput {
    public KeepAcquaintances {
      lines = List.copyOf(lines);
    }
  }

  /**
   * This member lacks entries or votes that were acknowledged under its id. Marks the directory, so
   * that it never starts again, and ends the member.
   */
  record Disqualify(String reason) implements DiskInput {}

  /** Keeps when leases were renewed, for the next process. Not durable; no answer. */
  record KeepLeaseTimes(Bytes content) implements DiskInput {
    /** The scratch file that keeps them. */
    public static final String FILE = "leases";
  }

  /**
   * Keeps since when no leader is known, for operators of a cluster that lost its majority. Not
   * durable; no answer.
   *
   * @param sinceMillis by the time of day; 0 while there is a leader
   */
  record KeepLeaderLoss(long sinceMillis) implements DiskInput {
    /** The scratch file that keeps it. */
    public static final String FILE = "leader";

    /** The content of the file. */
    public Bytes content() {
      return new ByteWriter(Long.BYTES).fixed64(sinceMillis).toBytes();
    }

    /** Reads what {@link #content} wrote. */
    public static KeepLeaderLoss of(Bytes content) throws MalformedException {
      return new KeepLeaderLoss(new ByteReader(content).fixed64());
    }
  }

  /** Keeps what the member will need to judge a successor. Not durable; no answer. */
  record KeepService(ServiceRecord service) implements DiskInput {}

  /**
   * A step towards the next log segment was done.
   *
   * @param full whether the disk had no room for it
   * @param failed whether the disk failed: it is tried again later
   */
  record Prepared(boolean full, boolean failed) implements DiskInput {}
}
