package io.balsa.engine.disk;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.SnapshotIo;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.util.List;

/**
 * Stores the snapshots that other members send. One at a time, so that unfinished transfers never
 * take the space of more than one. On the disk writer's thread.
 */
final class SnapshotImports {
  private static final int IDLE_TICKS_MAX = 60;

  private final MemberStore store;
  private final Outbox out;
  private final int segmentBytes;
  private SnapshotImport current; // Null while none is under way.
  private int idleTicks;

  SnapshotImports(MemberStore store, Outbox out) {
    this(store, out, ValueOptions.SEGMENT_BYTES);
  }

  SnapshotImports(MemberStore store, Outbox out, int segmentBytes) {
    this.store = store;
    this.out = out;
    this.segmentBytes = segmentBytes;
  }

  /**
   * Stores a part, and answers its sender. If that fails, the transfer is over and its space free.
   *
   * @throws StorageException final: values cannot be written any more, or the file has its name and
   *     may not be durable
   */
  void write(DiskInput.Import part) throws StorageException {
    idleTicks = 0;
    if (part.offset() == 0) {
      abort();
      current = new SnapshotImport(store, part.origin(), part.snapshot(), segmentBytes);
    }
    SnapshotIo answer =
        current != null && current.expects(part.origin(), part.snapshot(), part.offset())
            ? accept(part)
            : new SnapshotIo.Failed(
                part.ticket(),
                Text.format("snapshot: part at %d refused: its transfer is over", part.offset()));
    out.toPeers(new PeerInput.SnapshotAnswer(answer));
  }

  private SnapshotIo accept(DiskInput.Import part) throws StorageException {
    EntryId last = part.snapshot().last();
    boolean isFinishing = false;
    try {
      current.accept(part.data());
      long next = current.offset();
      if (part.end() && store.hasSnapshot(last)) {
        abort(); // The file stays as it is: the replica may be installing it.
      } else if (part.end()) {
        isFinishing = true;
        List<Long> segments = List.copyOf(current.finish().keySet());
        current = null;
        out.toReplica(new ReplicaInput.SnapshotReceived(last.index(), segments));
      }
      return new SnapshotIo.Written(part.ticket(), part.snapshot(), next, part.end());
    } catch (MalformedException e) {
      return failed(part, e);
    } catch (StorageException e) {
      if (store.values().hasFailed() || (isFinishing && store.hasSnapshot(last))) {
        throw e;
      }
      return failed(part, e);
    }
  }

  private SnapshotIo failed(DiskInput.Import part, Exception cause) {
    abort();
    return new SnapshotIo.Failed(part.ticket(), cause.getMessage());
  }

  /** To be called about once a second: ends a transfer that its sender has given up. */
  void tick() {
    if (current != null && ++idleTicks > IDLE_TICKS_MAX) {
      abort();
    }
  }

  private void abort() {
    if (current != null) {
      current.abort();
      current = null;
    }
  }
}
