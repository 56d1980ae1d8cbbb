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

  private static final int SKIP_BYTES = 1 << 20;

  private final SnapshotReader file;
  private final ValueFiles values;
  private final ValueFiles.Corruption corruption;
  private final ContentFiller filler = new ContentFiller();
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

  boolean isAtEnd() {
    return ready.isEmpty() && filler.isEmpty() && isFileRead();
  }

  private boolean isFileRead() {
    return filler.accepted() == file.contentBytes();
  }

  /** Goes to an offset; false while a corrupt value is in the way. Going back reads little. */
  boolean seek(long to) throws StorageException {
    if (to < offset) {
      try {
        offset = filler.rewind(to);
      } catch (MalformedException e) {
        throw damaged(e);
      }
      ready = Bytes.EMPTY;
    }
    while (offset < to && !isAtEnd()) {
      if (next((int) Math.min(SKIP_BYTES, to - offset)) == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * The next part, shorter than {@code bytesMax} only at the end; null while a value is corrupt.
   */
  Bytes next(int bytesMax) throws StorageException {
    while (ready.length() < bytesMax && !(filler.isEmpty() && isFileRead())) {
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
      } else if (isFileRead()) {
        throw new MalformedException("it ends early");
      } else {
        filler.accept(file.read(filler.accepted(), RAW_BYTES));
      }
    } catch (MalformedException e) {
      throw damaged(e);
    }
  }

  private DamagedException damaged(MalformedException e) {
    return new DamagedException(
        Text.format("snapshot: %s cannot be read: %s", file.snapshot().last(), e.getMessage()),
        "snapshot",
        filler.accepted());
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
