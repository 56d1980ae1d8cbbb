package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;

/** Reads a snapshot as another member gets it, without a network. */
public final class SnapshotCopy {
  private SnapshotCopy() {}

  /** The whole content, with its values. */
  public static Bytes content(MemberStore from, Snapshot snapshot) throws StorageException {
    try (SnapshotExport export =
        new SnapshotExport(
            from.openSnapshot(snapshot.last()),
            from.values(),
            (place, length, damage) -> {
              throw damage;
            })) {
      return export.next(1 << 28);
    }
  }
}
