package io.balsa.engine.disk;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.mvcc.SnapshotFiller;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Stores a snapshot that has its values inline: the values go into new segments as they come, and
 * the file names their places. The reverse of {@link SnapshotExport}. On the store's thread.
 *
 * <p>The file begins with the list of its segments, which is known only at the end. Until then the
 * keys wait in a spool of segments, because the heap may have no room for them.
 *
 * <p>Nothing names the segments before the file is durable, so after a crash they are deleted.
 */
final class SnapshotImport {
  private static final int CHUNK_BYTES = 256 << 10;

  /** Frames of keys in the spool. */
  private record Chunk(long place, int length) {}

  private final MemberStore store;
  private final long origin;
  private final Snapshot snapshot;
  private final ValueAppender values;
  private final ValueAppender spool;
  private final ContentFrames frames = new ContentFrames();
  private final List<Chunk> chunks = new ArrayList<>();
  private final ByteWriter keys = new ByteWriter(0); // The frames behind the last chunk.
  private Bytes header; // Null until it has come.
  private long offset;

  /**
   * Begins one.
   *
   * @param origin as for {@link MemberStore#writeSnapshot}
   */
  SnapshotImport(MemberStore store, long origin, Snapshot snapshot, int segmentBytes) {
    this.store = store;
    this.origin = origin;
    this.snapshot = snapshot;
    this.values = new ValueAppender(store.values(), segmentBytes);
    this.spool = new ValueAppender(store.values(), segmentBytes);
  }

  /** Whether this part of this sender's snapshot is the next one. */
  boolean expects(long sender, Snapshot of, long at) {
    return sender == origin && of.equals(snapshot) && at == offset;
  }

  /** Where the next part must begin. */
  long offset() {
    return offset;
  }

  /** Takes the next bytes of the content, cut anywhere. */
  void accept(Bytes part) throws MalformedException, StorageException {
    offset += part.length();
    frames.accept(part);
    for (Bytes frame = frames.next(); frame != null; frame = frames.next()) {
      if (header == null) {
        acceptHeader(frame);
      } else {
        acceptKeys(SnapshotFiller.withPlaces(frame, values::add));
      }
    }
  }

  private void acceptHeader(Bytes frame) throws MalformedException {
    ContentFrames.readVersion(new ByteReader(frame), new TreeMap<>());
    if (ContentFrames.namesSegments(frame)) {
      throw new MalformedException("snapshot: it names the value segments of another member");
    }
    header = frame;
  }

  private void acceptKeys(Bytes frame) throws StorageException {
    keys.fixed32(frame.length()).raw(frame);
    if (keys.size() >= CHUNK_BYTES) {
      chunks.add(new Chunk(spool.add(keys.toBytes()), keys.size()));
      keys.clear();
    }
  }

  /**
   * Makes the values durable, then the file. It replaces a file of the same snapshot.
   *
   * @return the segments that it names, with their lengths
   */
  SortedMap<Long, Long> finish() throws MalformedException, StorageException {
    if (header == null || frames.remaining() > 0) {
      throw new MalformedException(
          Text.format(
              "snapshot: content ends early, %d bytes of a frame left", frames.remaining()));
    }
    values.flush();
    spool.flush();
    store.values().force();
    Bytes first = ContentFrames.withSegments(header, values.segments());
    long at = write(0, new ByteWriter(0).fixed32(first.length()).raw(first).finish(), false);
    for (Chunk chunk : chunks) {
      at = write(at, store.values().read(chunk.place(), chunk.length()), false);
    }
    write(at, keys.toBytes(), true);
    store.values().discard(spool.segments().keySet());
    return values.segments();
  }

  private long write(long at, Bytes part, boolean end) throws StorageException {
    return store.writeSnapshot(origin, snapshot, at, part, end);
  }

  /** Gives back the space of all that was written. Not once the file has its name. */
  void abort() {
    store.abandonSnapshot(origin);
    store.values().discard(values.segments().keySet());
    store.values().discard(spool.segments().keySet());
  }
}
