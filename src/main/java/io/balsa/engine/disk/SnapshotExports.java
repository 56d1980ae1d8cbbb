package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads this member's snapshots for other members. One thread only, which may wait for the disk. It
 * must not be the disk writer's, because reading takes long.
 */
final class SnapshotExports {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotExports.class);
  private static final int OPEN_MAX = 4;
  private static final int REPAIR_TICKS_MAX = 4;
  private static final int IDLE_LOOKS_MAX = 60;

  /** A part that waits for the repair of a value. */
  private record Stalled(ValueInput.Export read, int ticks) {}

  private final MemberStore store;
  private final Outbox out;
  private final Deque<SnapshotExport> open = new ArrayDeque<>(); // Used last: at the end.
  private final List<Stalled> stalled = new ArrayList<>();
  private int idleLooks; // Since one was used.

  SnapshotExports(MemberStore store, Outbox out) {
    this.store = store;
    this.out = out;
  }

  /** Answers with the part that was asked for, once its corrupt values are repaired. */
  void read(ValueInput.Export read) {
    read(read, 0);
  }

  private void read(ValueInput.Export read, int ticksWaited) {
    idleLooks = 0;
    SnapshotIo answer;
    try {
      SnapshotExport export = nearest(read.last(), read.offset());
      Bytes part = partAt(export, read);
      if (part == null && ticksWaited < REPAIR_TICKS_MAX && stalled.size() < OPEN_MAX) {
        keep(export);
        stalled.add(new Stalled(read, ticksWaited));
        return;
      }
      if (part == null || export.isAtEnd()) {
        export.close();
      } else {
        keep(export);
      }
      answer =
          part == null
              ? new SnapshotIo.Failed(read.ticket(), "a corrupt value of it was not repaired")
              : new SnapshotIo.Part(
                  read.ticket(), export.snapshot(), read.offset(), part, export.isAtEnd());
    } catch (StorageException e) {
      if (e instanceof DamagedException) {
        LOG.warn("snapshot cannot be used index={} reason={}", read.last().index(), e.getMessage());
        out.toRaft(new RaftInput.SnapshotDamaged(read.last()));
      }
      answer = new SnapshotIo.Failed(read.ticket(), e.getMessage());
    }
    out.toPeers(new PeerInput.SnapshotAnswer(answer));
  }

  /** Values were repaired: tries the parts again that wait for some. */
  void resume() {
    retry(0);
  }

  private void retry(int ticks) {
    List<Stalled> again = List.copyOf(stalled);
    stalled.clear();
    again.forEach(each -> read(each.read(), each.ticks() + ticks));
  }

  /** Takes out the open snapshot that is closest before this offset, or opens another. */
  private SnapshotExport nearest(EntryId last, long offset) throws StorageException {
    SnapshotExport nearest =
        open.stream()
            .filter(export -> export.snapshot().last().equals(last) && export.offset() <= offset)
            .max(Comparator.comparingLong(SnapshotExport::offset))
            .orElse(null);
    if (nearest == null) {
      return new SnapshotExport(store.openSnapshot(last), store.values(), this::corrupt);
    }
    open.remove(nearest);
    return nearest;
  }

  /** Skips to the part and reads it; null if a corrupt value is in the way. */
  private static Bytes partAt(SnapshotExport export, ValueInput.Export read)
      throws StorageException {
    while (export.offset() < read.offset() && !export.isAtEnd()) {
      if (export.next((int) Math.min(1 << 20, read.offset() - export.offset())) == null) {
        return null;
      }
    }
    return export.next(read.bytesMax());
  }

  private void corrupt(long place, int length, DamagedException damage) {
    out.toReplica(new ReplicaInput.Values(new ValueIo.Corrupt(place, length, damage.getMessage())));
  }

  private void keep(SnapshotExport export) throws StorageException {
    open.addLast(export);
    if (open.size() > OPEN_MAX) {
      open.removeFirst().close();
    }
  }

  /**
   * Those that are being read. They may name values that no snapshot on the disk names any more.
   */
  List<SnapshotExport> reading() {
    return List.copyOf(open);
  }

  /** To be called about once a second: closes snapshots that are not read any more. */
  void tick() throws StorageException {
    retry(1);
    if (!open.isEmpty() && ++idleLooks > IDLE_LOOKS_MAX) {
      for (SnapshotExport export : open) {
        export.close();
      }
      open.clear();
    }
  }
}
