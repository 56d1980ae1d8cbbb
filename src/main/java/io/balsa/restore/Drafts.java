package io.balsa.restore;

import io.balsa.data.Directories;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** New data of a member, prepared in its data directory before they are moved into place. */
final class Drafts {
  private static final int ROOT = 0;

  private Drafts() {}

  /** Opens the store of a member in a draft, or creates it. */
  static MemberStore open(Path draft, Identity identity) throws StorageException {
    DataDir directory = DataDir.open(new LocalFileSystem(), draft);
    try {
      return MemberStore.open(directory, identity, WalOptions.DEFAULT, System::nanoTime);
    } catch (StorageException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /** Gives files that root creates to the user who owns the directory. */
  static void giveToOwner(Path directory, Path... made) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    Object user = Files.getAttribute(directory, "unix:uid");
    if (!Files.getAttribute(made[made.length - 1], "unix:uid").equals(ROOT)) {
      return; // Only root can change the owner.
    }
    Object group = Files.getAttribute(directory, "unix:gid");
    for (Path root : made) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.toList()) {
          if (!user.equals(Files.getAttribute(file, "unix:uid"))) {
            Files.setAttribute(file, "unix:gid", group);
            Files.setAttribute(file, "unix:uid", user);
          }
        }
      }
    }
  }

  /** Deletes a directory with all that is in it, if it is there. */
  static void delete(Path directory) throws StorageException {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new StorageException("storage: cannot delete " + directory, e);
    }
  }
}
