package io.balsa.backupstore;

import io.balsa.data.Text;
import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * Stores backups as files in a local or mounted directory. The directory is created when the first
 * backup is written.
 */
public final class DirectoryStore implements BackupStore {
  // On the data disk, the log's fsync may have to wait for these bytes.
  private static final long UNSYNCED_BYTES_MAX = 8 << 20;

  private final FileSystem files;
  private final Path directory;
  private final Path dataDir;

  public DirectoryStore(FileSystem files, Path directory, Path dataDir) {
    this.files = files;
    this.directory = directory;
    this.dataDir = dataDir;
  }

  @Override
  public String locate(String name) {
    return directory.resolve(name).toString();
  }

  @Override
  public List<String> list() throws IOException {
    try {
      return files.list(directory);
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  @Override
  public Attributes attributes(String name) throws IOException {
    Path file = directory.resolve(name);
    return new Attributes(Files.size(file), Files.getLastModifiedTime(file).toInstant());
  }

  @Override
  public StoreFile open(String name) throws IOException {
    return files.openForRead(directory.resolve(name));
  }

  @Override
  public boolean createEmpty(String name) throws IOException {
    try {
      files.create(directory.resolve(name)).close();
    } catch (FileAlreadyExistsException e) {
      return false;
    }
    files.syncDirectory(directory);
    return true;
  }

  @Override
  public Output create(String name, long reserveBytes) throws IOException, StorageException {
    createDirectory(directory.toAbsolutePath());
    Path member = dataDir.toRealPath().resolve("member");
    if (directory.toRealPath().startsWith(member)) {
      throw new StorageException("a symbolic link leads into " + member);
    }
    return new FileOutput(name, reserveBytes);
  }

  private void createDirectory(Path missing) throws IOException {
    Path parent = missing.getParent();
    if (parent != null && !files.exists(missing)) {
      createDirectory(parent);
      files.createDirectories(missing);
      files.syncDirectory(parent);
    }
  }

  @Override
  public void rename(String from, String to, Progress progress) throws StorageException {
    try {
      files.renameDurably(directory.resolve(from), directory.resolve(to));
    } catch (IOException e) {
      throw cannot("rename", e);
    }
  }

  @Override
  public void delete(String name) throws StorageException {
    try {
      files.delete(directory.resolve(name));
    } catch (NoSuchFileException e) {
      // Another member has already deleted the file.
    } catch (IOException e) {
      throw cannot("delete", e);
    }
  }

  @Override
  public void discard(Predicate<String> names) throws IOException, StorageException {
    for (String name : list().stream().filter(names).toList()) {
      delete(name);
    }
  }

  @Override
  public boolean isOnDataDisk() throws IOException {
    return files.exists(directory) && device(directory).equals(device(dataDir));
  }

  private static Object device(Path path) throws IOException {
    // Prefer the device number: getFileStore needs the mount point, which a chroot hides.
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(path, "unix:dev")
        : Files.getFileStore(path);
  }

  /** A container's layer and its volumes are separate file systems, which may share one disk. */
  private boolean sharesSpaceWithData() throws IOException {
    return isOnDataDisk() || directory.toFile().getTotalSpace() == dataDir.toFile().getTotalSpace();
  }

  /**
   * Names the failed operation, which an operating system message such as "Function not
   * implemented" omits.
   */
  private static StorageException cannot(String operation, IOException failure) {
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return new StorageException(
        Text.format(
            "the directory cannot %s a file (%s); backup-dir needs a volume that can sync, rename and delete files",
            operation, reason == null ? failure.getClass().getSimpleName() : reason));
  }

  private final class FileOutput implements Output {
    private final String name;
    private final boolean isBesideData;
    private final SpaceReserve reserve;
    private final StoreFile file;
    private long written;
    private long synced;

    FileOutput(String name, long reserveBytes) throws IOException {
      this.name = name;
      this.isBesideData = sharesSpaceWithData();
      this.reserve = new SpaceReserve(files, directory, reserveBytes);
      this.file = files.create(directory.resolve(name));
    }

    @Override
    public void write(ByteBuffer data, long remainingBytes) throws IOException, StorageException {
      int length = data.remaining();
      if (isBesideData) {
        reserve.need(length + remainingBytes);
      }
      file.write(data, written);
      written += length;
      if (isBesideData && written - synced >= UNSYNCED_BYTES_MAX) {
        sync(false);
        synced = written;
      }
    }

    @Override
    public void finish() throws StorageException {
      sync(true);
    }

    private void sync(boolean metadata) throws StorageException {
      try {
        file.force(metadata);
      } catch (IOException e) {
        throw cannot("sync", e);
      }
    }

    /**
     * Uses the new file's modification time as the current time, because the file server's clock
     * has dated the other files too.
     */
    @Override
    public void discardOlder(Predicate<String> names, Duration age) throws IOException {
      Instant limit = attributes(name).modified().minus(age);
      for (String other : list().stream().filter(names).toList()) {
        try {
          if (attributes(other).modified().isBefore(limit)) {
            delete(other);
          }
        } catch (IOException | StorageException e) {
          // The file's writer has finished, or another user owns it. Neither must fail this backup.
        }
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
