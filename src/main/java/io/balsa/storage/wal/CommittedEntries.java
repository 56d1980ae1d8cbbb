package io.balsa.storage.wal;

import io.balsa.data.MalformedException;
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
  private final long lastIndex;
  private final EntryConsumer consumer;
  private long nextIndex;

  CommittedEntries(long firstIndex, long lastIndex, EntryConsumer consumer) {
    this.nextIndex = firstIndex;
    this.lastIndex = lastIndex;
    this.consumer = consumer;
  }

  /** Reads these segments, or fewer if it has all entries before. */
  void read(FileSystem files, Path directory, long firstSequence, long lastSequence)
      throws StorageException {
    for (long sequence = firstSequence; nextIndex <= lastIndex; sequence++) {
      String name = WalReader.name(sequence);
      try (StoreFile file = files.openForRead(directory.resolve(name))) {
        read(new SegmentReader(file, sequence));
        if (sequence == lastSequence && nextIndex <= lastIndex) {
          throw new MalformedException("the log ends before it");
        }
      } catch (MalformedException e) {
        throw new DamagedException(
            "wal: entry %d is lost in %s or before: %s".formatted(nextIndex, name, e.getMessage()),
            name,
            0);
      } catch (IOException e) {
        throw new StorageException("wal: cannot read " + name, e);
      }
    }
  }

  private void read(SegmentReader reader) throws IOException, MalformedException, StorageException {
    for (Frame frame = reader.next();
        frame != null && nextIndex <= lastIndex;
        frame = reader.next()) {
      replay.apply(reader.record(frame));
      passOn();
    }
  }

  private void passOn() throws StorageException {
    for (Entry entry = committed.poll(); entry != null; entry = committed.poll()) {
      if (entry.index() == nextIndex && nextIndex <= lastIndex) {
        consumer.accept(entry);
        nextIndex++;
      }
    }
  }
}
