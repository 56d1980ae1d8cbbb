package io.balsa.storage.wal;

import io.balsa.raft.message.Entry;
import io.balsa.storage.file.StorageException;

/** Takes the entries of a log in their order. */
public interface EntryConsumer {
  /** Takes the next entry; an exception ends the reading. */
  void accept(Entry entry) throws StorageException;
}
