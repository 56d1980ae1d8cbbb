package io.balsa.backup;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Sha256;
import io.balsa.data.Text;
import io.balsa.engine.backup.AppliedIndex;
import io.balsa.engine.backup.EtcdBackupCheck;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.request.Reply;
import io.balsa.restore.BackupFile;
import io.balsa.restore.BackupName;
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
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** The files in a backup directory, which other members may use too. Every call may hang. */
final class BackupDirectory {
  /** A writer gives up after this time, so a temporary file that is older has none. */
  static final long WRITE_MILLIS_MAX = 4 * 3_600_000;

  private static final Pattern TEMPORARY =
      Pattern.compile("balsa-[0-9a-f]{16}-[0-9a-f]{16}-[0-9a-f]{16}\\.tmp");
  // On the data disk, the log's fsync may have to wait for them.
  private static final long UNSYNCED_BYTES_MAX = 8 << 20;
  private static final long RESERVE_BYTES_MIN = 256 << 20; // Well above that of the log.

  /** Gives the parts of one backup. */
  interface Source {
    Reply.BackupPart next() throws StorageException;
  }

  /**
   * Who writes a backup.
   *
   * @param taken the time for its name
   * @param reserveBytes must stay free if the directory is on the data disk
   */
  record Order(long clusterId, long memberId, Instant taken, long reserveBytes) {
    static Order of(Reply.MemberStatus writer, Instant taken) {
      // Room for the next snapshot, and for rewriting the values.
      long reserveBytes =
          RESERVE_BYTES_MIN + writer.memory().indexBytes() + writer.store().inUseBytes();
      return new Order(writer.clusterId(), writer.self().id(), taken, reserveBytes);
    }
  }

  private final FileSystem files;
  private final Path directory;
  private final Path dataDir;

  BackupDirectory(FileSystem files, Path directory, Path dataDir) {
    this.files = files;
    this.directory = directory.toAbsolutePath();
    this.dataDir = dataDir;
  }

  /** Why a call has failed, for people. */
  static String reason(Throwable failure) {
    return failure instanceof StorageException ? failure.getMessage() : failure.toString();
  }

  Listing list(long clusterId) throws IOException {
    return Listing.of(names(), clusterId);
  }

  List<BackupName> strayMarks(long clusterId) throws IOException {
    return Listing.strayMarks(names(), clusterId);
  }

  private List<String> names() throws IOException {
    try {
      return files.list(directory);
    } catch (NoSuchFileException e) { // The first backup creates it.
      return List.of();
    }
  }

  /** The log index of a backup's state; 0 if the file is gone or unreadable. */
  long appliedIndex(BackupName backup) {
    return appliedIndex(backup.fileName());
  }

  private long appliedIndex(String name) {
    try (StoreFile file = files.openForRead(directory.resolve(name))) {
      return AppliedIndex.of(file, file.size() - Sha256.BYTES);
    } catch (IOException | MalformedException e) {
      return 0;
    }
  }

  /** Whether it exists on the file system of the data directory. */
  boolean isOnDataDisk() throws IOException {
    return files.exists(directory) && device(directory).equals(device(dataDir));
  }

  private static Object device(Path path) throws IOException {
    // A file store needs the mount point, which is not to be found in a chroot.
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(path, "unix:dev")
        : Files.getFileStore(path);
  }

  /** A container's layer and its volumes are separate file systems, which may share one disk. */
  private boolean sharesSpaceWithData() throws IOException {
    return isOnDataDisk() || directory.toFile().getTotalSpace() == dataDir.toFile().getTotalSpace();
  }

  /** The newest comes last: after a crash it still shows that the others must be pinned. */
  void pin(Listing listing, Progress progress) throws IOException, StorageException {
    for (BackupName backup : listing.all()) {
      progress.reached(0, 0);
      createEmpty(backup.fileName() + BackupName.PIN);
    }
    files.syncDirectory(directory);
  }

  /** Marks a name as that of a last backup. False if it is marked already. */
  boolean mark(BackupName backup) throws IOException {
    return createEmpty(backup.fileName() + Listing.LAST);
  }

  /** False if another member was faster. */
  private boolean createEmpty(String name) throws IOException {
    try {
      files.create(directory.resolve(name)).close();
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  /** Deletes a last backup, and only then its mark. */
  void deleteMarked(BackupName backup) throws StorageException {
    delete(backup.fileName());
    delete(backup.fileName() + Listing.LAST);
  }

  /** Writes a backup, which gets its name once it is durable and has been read back. */
  BackupName write(Order order, Source source, Progress progress)
      throws IOException, StorageException {
    try (Draft draft = new Draft(order)) {
      BackupName backup = draft.fill(source, progress);
      draft.name(backup);
      return backup;
    }
  }

  /** A temporary file, which is deleted on closing unless it has got its name. */
  final class Draft implements AutoCloseable {
    private final Order order;
    private final String writer;
    private final String name;
    private boolean exists;

    Draft(Order order) {
      this.order = order;
      this.writer = Text.format("balsa-%016x-%016x-", order.clusterId(), order.memberId());
      this.name = Text.format("%s%016x.tmp", writer, UUID.randomUUID().getLeastSignificantBits());
    }

    /** Writes, syncs and verifies the file. Returns the name that fits it. */
    BackupName fill(Source source, Progress progress) throws IOException, StorageException {
      create(directory);
      Path member = dataDir.toRealPath().resolve("member");
      if (directory.toRealPath().startsWith(member)) {
        throw new StorageException("a symbolic link leads into " + member);
      }
      for (String other : temporaryFiles()) {
        if (other.startsWith(writer)) { // One process runs a member, and it writes one at a time.
          delete(other);
        }
      }
      Path temporary = directory.resolve(name);
      exists = true;
      try (StoreFile file = files.create(temporary)) {
        deleteAbandoned(temporary);
        copy(source, file, order.reserveBytes(), progress);
      }
      EtcdBackupCheck.Found found = BackupFile.verify(temporary, progress);
      progress.reached(0, 0);
      return new BackupName(found.clusterId(), order.taken(), found.revision());
    }

    long appliedIndex() {
      return BackupDirectory.this.appliedIndex(name);
    }

    void name(BackupName backup) throws StorageException {
      try {
        files.renameDurably(directory.resolve(name), directory.resolve(backup.fileName()));
      } catch (IOException e) {
        throw cannot("rename", e);
      }
      exists = false;
    }

    @Override
    public void close() throws StorageException {
      if (exists) {
        delete(name);
      }
    }
  }

  /** The system's own reason, such as "Function not implemented", does not name the operation. */
  private static StorageException cannot(String operation, IOException failure) {
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return new StorageException(
        Text.format(
            "the directory cannot %s a file (%s); backup-dir needs a volume that can sync, rename and delete files",
            operation, reason == null ? failure.getClass().getSimpleName() : reason));
  }

  private void create(Path missing) throws IOException {
    Path parent = missing.getParent();
    if (parent != null && !files.exists(missing)) {
      create(parent);
      files.createDirectories(missing);
      files.syncDirectory(parent);
    }
  }

  private List<String> temporaryFiles() throws IOException {
    return files.list(directory).stream().filter(TEMPORARY.asMatchPredicate()).toList();
  }

  /**
   * @param fresh tells the time by the file server's clock, which has dated the others too
   */
  private void deleteAbandoned(Path fresh) throws IOException {
    long nowMillis = Files.getLastModifiedTime(fresh).toMillis();
    for (String name : temporaryFiles()) {
      try {
        long writtenMillis = Files.getLastModifiedTime(directory.resolve(name)).toMillis();
        if (nowMillis - writtenMillis > WRITE_MILLIS_MAX) {
          delete(name);
        }
      } catch (IOException | StorageException e) {
        // Its writer has finished, or it belongs to another user. Neither may cost this backup.
      }
    }
  }

  private void copy(Source source, StoreFile file, long reserveBytes, Progress progress)
      throws IOException, StorageException {
    boolean isBesideData = sharesSpaceWithData();
    SpaceReserve reserve = new SpaceReserve(files, directory, reserveBytes);
    MessageDigest digest = Sha256.digest();
    long written = 0;
    long synced = 0;
    Reply.BackupPart part;
    do {
      part = source.next();
      Bytes data = part.data();
      if (isBesideData && !data.isEmpty()) { // Before the first bytes, the rest is an estimate.
        reserve.need(data.length() + part.remainingBytes());
      }
      digest.update(data.unsafeBuffer());
      file.write(data.unsafeBuffer(), written);
      written += data.length();
      if (isBesideData && written - synced >= UNSYNCED_BYTES_MAX) {
        sync(file, false);
        synced = written;
      }
      progress.reached(written, written + part.remainingBytes());
    } while (!part.last());
    file.write(ByteBuffer.wrap(digest.digest()), written);
    sync(file, true);
  }

  private static void sync(StoreFile file, boolean metadata) throws StorageException {
    try {
      file.force(metadata);
    } catch (IOException e) {
      throw cannot("sync", e);
    }
  }

  /** Deletes the {@link Listing#surplus}, and returns what is left. */
  Listing prune(BackupName verified, int kept, Progress progress)
      throws IOException, StorageException {
    for (BackupName old : list(verified.clusterId()).surplus(verified, kept)) {
      progress.reached(0, 0);
      delete(old.fileName());
    }
    return list(verified.clusterId());
  }

  private void delete(String name) throws StorageException {
    try {
      files.delete(directory.resolve(name));
    } catch (NoSuchFileException e) {
      // Another member was faster.
    } catch (IOException e) {
      throw cannot("delete", e);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
