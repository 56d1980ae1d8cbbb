package io.balsa.engine.disk;

import io.balsa.data.ByteReader;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.snapshot.SnapshotReader;
import io.balsa.storage.values.ValueFiles;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts the value files of a member in order before it reads its state. Waits for the disk. */
public final class ValueTidying {
  private static final Logger LOG = LoggerFactory.getLogger(ValueTidying.class);
  private static final int PART_BYTES = 64 << 10;

  private ValueTidying() {}

  /**
   * Deletes the values that no snapshot names: those of interrupted transfers, and those that the
   * replay of the log writes again. Then moves the values out of the snapshot that the member
   * starts from, if release 0.1.0 or 0.2.0 has left them inline.
   *
   * @throws MalformedException if that snapshot cannot be read; it is unchanged then
   */
  public static void beforeStart(MemberStore store) throws MalformedException, StorageException {

    deleteUnnamed(store);
    Snapshot start = store.recovered().snapshot();
    if (!start.isEmpty() && !ContentFrames.namesSegments(header(store, start.last()))) {
      convert(store, start);
    }
  }

  private static void deleteUnnamed(MemberStore store) throws StorageException {
    ValueFiles files = store.values();
    SortedMap<Long, Long> found = files.segments();
    SortedMap<Long, Long> named = new TreeMap<>();
    for (EntryId last : store.snapshots()) {
      try {
        ContentFrames.readVersion(new ByteReader(header(store, last)), named);
      } catch (MalformedException | DamagedException e) {
        return; // It may name any of them.
      }
    }
    found.keySet().removeAll(named.keySet());
    files.discard(found.keySet());
  }

  private static Bytes header(MemberStore store, EntryId last)
      throws MalformedException, StorageException {
    try (SnapshotReader file = store.openSnapshot(last)) {
      ContentFrames frames = new ContentFrames();
      for (long at = 0; at < file.contentBytes(); at += PART_BYTES) {
        frames.accept(file.read(at, PART_BYTES));
        Bytes header = frames.next();
        if (header != null) {
          return header;
        }
      }
      throw new MalformedException("snapshot: content ends within its header");
    }
  }

  /** What a failure leaves behind is deleted at the next start. */
  private static void convert(MemberStore store, Snapshot snapshot)
      throws MalformedException, StorageException {
    SnapshotImport converted =
        new SnapshotImport(
            store, store.identity().memberId(), snapshot, ValueOptions.SEGMENT_BYTES);
    try (SnapshotReader file = store.openSnapshot(snapshot.last())) {
      while (converted.offset() < file.contentBytes()) {
        converted.accept(file.read(converted.offset(), PART_BYTES));
      }
    }
    converted.finish();
    LOG.info(
        "values moved out of the snapshot index={} bytes={}",
        snapshot.last().index(),
        converted.offset());
  }
}
