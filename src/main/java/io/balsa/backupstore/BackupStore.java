package io.balsa.backupstore;

import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads and writes backup files, in either a directory or an S3 bucket. Several members may use the
 * same location at once. Calls block, and may hang if the server does not respond.
 */
public interface BackupStore {
  /** The size of a file, and when it was last written by the store's clock. */
  record Attributes(long bytes, Instant modified) {}

  /**
   * Writes one file sequentially. After a failure, the caller must close it and delete the file.
   */
  interface Output extends Closeable {
    /** Appends the data, after which about {@code remainingBytes} will follow. */
    void write(ByteBuffer data, long remainingBytes) throws IOException, StorageException;

    /** Makes the file complete and durable. */
    void finish() throws IOException, StorageException;

    /** Tries to delete the matching files that are more than {@code age} older than this file. */
    void discardOlder(Predicate<String> names, Duration age) throws IOException;
  }

  /** Returns the path or URL of a file, for messages and settings. It does not block. */
  String locate(String name);

  /** Returns the names of the files. A directory or prefix that does not exist yet is empty. */
  List<String> list() throws IOException;

  /** Throws {@link java.nio.file.NoSuchFileException} if the file does not exist. */
  Attributes attributes(String name) throws IOException;

  /**
   * Opens a file for reading. Throws {@link java.nio.file.NoSuchFileException} if it does not
   * exist.
   */
  StoreFile open(String name) throws IOException;

  /** Creates an empty file, and returns false if it exists already. */
  boolean createEmpty(String name) throws IOException;

  /**
   * Starts writing a file. If the store is on the data disk, {@code reserveBytes} must stay free.
   */
  Output create(String name, long reserveBytes) throws IOException, StorageException;

  /** Renames a finished file. If this returns, the whole file is stored under the new name. */
  void rename(String from, String to, Progress progress) throws IOException, StorageException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException, StorageException;

  /** Deletes the matching files, including those whose writer has died before it finished them. */
  void discard(Predicate<String> names) throws IOException, StorageException;

  /** Returns whether the files would be lost together with the member's data directory. */
  boolean isOnDataDisk() throws IOException;
}
