package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.snapshot.SnapshotReader;
import io.balsa.storage.values.ValueFiles;
import java.util.List;

/** One snapshot of this member on its way to another, with the values in it. */
final class SnapshotExport implements AutoCloseable {
  private static final int RAW_BYTES = 64 * 1024; // Where they only name places, for much more.

  private final SnapshotReader file;
  private final ValueFiles values;
  private final ValueFiles.Corruption corruption;
  private final ContentFiller filler = new ContentFiller();
  private long read; // Of the file.
  private Bytes ready = Bytes.EMPTY; // Filled, and not taken yet.
  private long offset;

  SnapshotExport(SnapshotReader file, ValueFiles values, ValueFiles.Corruption corruption) {
    this.corruption = corruption;
    this.file = file;
    this.values = values;
  }

  Snapshot snapshot() {
    return file.snapshot();
  }

  long offset() {
    return offset;
  }

  boolean isAtEnd() {
    return ready.isEmpty() && filler.isEmpty() && read == file.contentBytes();
  }

  /**
   * The next part, shorter than {@code bytesMax} only at the end; null while a value is corrupt.
   */
  Bytes next(int bytesMax) throws StorageException {
    while (ready.length() < bytesMax && !(filler.isEmpty() && read == file.contentBytes())) {
      fill(bytesMax - ready.length());
      if (filler.isWaiting()) {
        return null;
      }
    }
    Bytes part = ready.slice(0, Math.min(bytesMax, ready.length()));
    ready = ready.slice(part.length(), ready.length() - part.length());
    offset += part.length();
    return part;
  }

  private void fill(int bytes) throws StorageException {
    try {
      Bytes filled = filler.next(bytes, this::intact);
      if (filled != null) {
        ready = ready.append(filled);
      } else if (filler.isWaiting()) {
        return;
      } else if (read == file.contentBytes()) {
        throw new MalformedException("it ends early");
      } else {
        Bytes raw = file.read(read, RAW_BYTES);
        read += raw.length();
        filler.accept(raw);
      }
    } catch (MalformedException e) {
      throw new DamagedException(
          Text.format("snapshot: %s cannot be read: %s", file.snapshot().last(), e.getMessage()),
          "snapshot",
          read);
    }
  }

  private List<Bytes> intact(long[] places, int[] lengths) throws StorageException {
    List<Bytes> found = values.read(places, lengths, corruption);
    return found.contains(null) ? null : found;
  }

  @Override
  public void close() throws StorageException {
    file.close();
  }
}
