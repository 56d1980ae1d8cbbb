package io.balsa.backupstore;

import java.nio.file.Path;
import java.util.Objects;

/**
 * Identifies one file in a backup directory or bucket. {@link #toString} returns its path or URL.
 */
public record StoredFile(BackupStore store, String name) {
  /** Returns a local file, for reading. */
  public static StoredFile of(Path file) {
    Path directory = Objects.requireNonNullElse(file.getParent(), Path.of(""));
    return new StoredFile(
        new DirectoryStore(BackupStores.READ_FILES, directory, directory),
        Objects.requireNonNullElse(file.getFileName(), file).toString());
  }

  @Override
  public String toString() {
    return store.locate(name);
  }
}
