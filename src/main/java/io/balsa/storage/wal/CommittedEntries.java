package io.balsa.storage.wal;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Reads committed entries of a log that {@link WalReader} has found whole. An entry is in memory
 * only until a record says that it is committed: before that, a later record may replace it.
 */
final class CommittedEntries {
  private final Queue<Entry> committed = new ArrayDeque<>();
  private final LogReplay replay = new LogReplay(EntryId.ZERO, 0, committed::add);
  private final long firstIndex;
  private final long lastIndex;
  private final EntryConsumer consumer;
  private long nextIndex;
  private long bytesLeft; // For entries behind the first.
  private boolean hasHole;

  CommittedEntries(long firstIndex, long lastIndex, long bytesMax, EntryConsumer consumer) {
    this.firstIndex = firstIndex;
    this.bytesLeft = bytesMax;
    this.nextIndex = firstIndex;
    this.lastIndex = lastIndex;
    this.consumer = consumer;
  }

  long nextIndex() {
    return nextIndex;
  }

  private boolean wantsMore() {
    return nextIndex <= lastIndex && bytesLeft >= 0 && !hasHole;
  }

  /** Reads these segments, or fewer if that is enough. Returns the {@link #nextIndex}. */
  long read(FileSystem files, Path directory, long firstSequence, long lastSequence)
      throws StorageException {
    for (long sequence = firstSequence; sequence <= lastSequence && wantsMore(); sequence++) {
      String name = WalReader.name(sequence);
      try (StoreFile file = files.openForRead(directory.resolve(name))) {
        read(new SegmentReader(file, sequence));
      } catch (MalformedException e) {
        throw new DamagedException(
            Text.format(
                "wal: entry %d is lost in %s or before: %s", nextIndex, name, e.getMessage()),
            name,
            0);
      } catch (IOException e) {
        throw new StorageException("wal: cannot read " + name, e);
      }
    }
    return nextIndex;
  }

  private void read(SegmentReader reader) throws IOException, MalformedException, StorageException {
    for (Frame frame = reader.next(); frame != null && wantsMore(); frame = reader.next()) {
      replay.apply(reader.record(frame));
      passOn();
    }
  }

  private void passOn() throws StorageException {
    for (Entry entry = committed.poll(); entry != null; entry = committed.poll()) {
      hasHole |= entry.index() > nextIndex;
      if (entry.index() == nextIndex && wantsMore()) {
        consumer.accept(entry);
        bytesLeft -= nextIndex == firstIndex ? 0 : entry.encodedBytes();
        nextIndex++;
      }
    }
  }
}
