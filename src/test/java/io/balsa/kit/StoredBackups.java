package io.balsa.kit;

import io.balsa.restore.BackupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads a directory of scheduled backups. */
public final class StoredBackups {
  private StoredBackups() {}

  /** Returns the backups of all clusters, the oldest first. */
  public static List<BackupName> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return BackupName.parseAll(files.map(file -> file.getFileName().toString()).toList());
    }
  }
}
