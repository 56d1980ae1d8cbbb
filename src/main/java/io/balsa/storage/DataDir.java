package io.balsa.storage;

import io.balsa.data.DeniedAccess;
import io.balsa.data.Text;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DirectoryLock;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import io.balsa.storage.wal.LogOwner;
import io.balsa.storage.wal.Wal;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A data directory that this process holds, until it is closed. */
public final class DataDir implements AutoCloseable {
  /** What {@link #replaceBy} keeps of the earlier data. */
  public static final String REPLACED = "member.replaced";

  /**
   * Where a restore prepares the data. It is there from its first moment until the data is in
   * place.
   */
  public static final String RESTORING = "restoring.tmp";

  /** Where a recovery, or a managed member's restore, prepares the data for {@link #replaceBy}. */
  public static final String RECOVERING = "recovering.tmp";

  /** The new data of a {@link #replaceBy} that the next {@link #open} completes. */
  public static final String NEXT = "member.next";

  /** What a member keeps of its damaged data. */
  public static final String DAMAGED = "member.damaged";

  private static final String SEGMENT = "[0-9a-f]{16}\\.wal";
  private static final String ETCD_SEGMENT = "[0-9a-f]{16}-" + SEGMENT;
  private static final int IDENTITY_BYTES_MAX = 64 << 10;

  private final FileSystem files;
  private final Path root;
  private final DirectoryLock lock;

  private DataDir(FileSystem files, Path root, DirectoryLock lock) {
    this.files = files;
    this.root = root;
    this.lock = lock;
  }

  /**
   * Returns the directory that a member uses for a configured path. Each {@code ..} is removed
   * without following symbolic links, and existing members depend on that.
   */
  public static Path rootOf(Path configured) {
    return configured.toAbsolutePath().normalize();
  }

  /**
   * Takes the directory, creating it if it is not there. Completes a {@link #replaceBy} that a
   * crash interrupted.
   *
   * @throws StorageException if another process holds it, it is unreadable, or it has the data of
   *     another program; then nothing is written
   */
  public static DataDir open(FileSystem files, Path root) throws StorageException {
    try {
      Path absolute = rootOf(root);
      refuseForeign(files, absolute);
      createDurably(files, absolute);
      DirectoryLock lock = files.lock(absolute.resolve("lock"));
      try {
        DataDir taken = new DataDir(files, absolute, lock);
        taken.completeReplacement();
        return taken;
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw failure("storage: cannot take data directory " + root, root, e);
    }
  }

  private static StorageException failure(String message, Path root, IOException cause) {
    return DeniedAccess.deniedFile(cause)
        .map(file -> denied(root, file))
        .orElseGet(() -> new StorageException(message, cause));
  }

  /** The error that this process may not use a file of the directory. Waits for the disk. */
  public static StorageException denied(Path root, Path file) {
    return new StorageException(
        Text.format(
            "storage: cannot use data directory %s: %s", root, DeniedAccess.explain(file, root)));
  }

  /**
   * Replaces the member's data, all or nothing: after a crash the next {@link #open} finds the old
   * or the new ones. The old ones stay beside them, under {@link #REPLACED}.
   *
   * @param next a closed data directory on the same disk, all of it durable; its data move here
   * @throws StorageException if the data of an earlier replacement are still there
   */
  public void replaceBy(Path next) throws StorageException {
    try {
      if (files.exists(root.resolve(REPLACED))) {
        throw new StorageException(
            Text.format(
                "storage: %s contains data from an earlier recovery: delete it, or move it away",
                root.resolve(REPLACED)));
      }
      files.renameDurably(next.resolve("member"), root.resolve(NEXT));
      completeReplacement();
    } catch (IOException e) {
      throw new StorageException("storage: cannot replace " + root.resolve("member"), e);
    }
  }

  /**
   * Moves the member's data to {@link #DAMAGED} or {@link #REPLACED}, in place of older data there.
   * The directory is fresh then. After a crash the member's data is complete under one of the two
   * names.
   *
   * @return false if there was no data to move; older data stays then
   */
  public boolean setAside(String name) throws StorageException {
    Path member = root.resolve("member");
    try {
      if (!files.exists(member)) {
        return false;
      }
      discard(name);
      files.renameDurably(member, root.resolve(name));
      return true;
    } catch (IOException e) {
      throw new StorageException(Text.format("storage: cannot move %s to %s", member, name), e);
    }
  }

  /** Whether it has data that was set aside or replaced. */
  public boolean hasFormerData() throws IOException {
    return files.exists(root.resolve(DAMAGED)) || files.exists(root.resolve(REPLACED));
  }

  /** Deletes former data or a draft, if that is there. */
  public void discard(String name) throws StorageException {
    try {
      if (files.exists(root.resolve(name))) {
        deleteTree(root.resolve(name));
        files.syncDirectory(root);
      }
    } catch (IOException e) {
      throw new StorageException("storage: cannot delete " + root.resolve(name), e);
    }
  }

  /** Whether it has or had the data of a member. */
  public boolean hasHistory() throws StorageException {
    try {
      return isUsed(files, root) || hasFormerData();
    } catch (IOException e) {
      throw new StorageException("storage: cannot read " + root, e);
    }
  }

  /** Deletes a link, and not what it points to. */
  private void deleteTree(Path path) throws IOException {
    try {
      files.delete(path);
    } catch (DirectoryNotEmptyException e) {
      for (String name : files.list(path)) {
        deleteTree(path.resolve(name));
      }
      files.delete(path);
    }
  }

  private void completeReplacement() throws IOException {
    Path next = root.resolve(NEXT);
    if (!files.exists(next)) {
      return;
    }
    Path member = root.resolve("member");
    if (files.exists(member)) {
      files.renameDurably(member, root.resolve(REPLACED));
    }
    files.renameDurably(next, member);
  }

  /**
   * Refuses a directory whose {@code member} is not known to be Balsa's. It must not pass for a
   * corrupt one, because the cure for that discards the data.
   */
  public static void refuseForeign(FileSystem files, Path root)
      throws IOException, StorageException {
    Path member = root.resolve("member");
    if (!files.exists(member) || files.exists(member.resolve("identity"))) {
      return;
    }
    if (files.exists(snapshots(root).resolve("db")) || hasLogFile(files, root, ETCD_SEGMENT)) {
      throw new StorageException(
          Text.format(
              "storage: %s is an etcd data directory, which Balsa leaves unchanged: save a backup"
                  + " with etcd, and restore that into another directory",
              root));
    }
    if (!hasLogFile(files, root, SEGMENT)) {
      throw new StorageException(
          Text.format(
              "storage: %s has neither the identity nor the log of a Balsa member: choose another"
                  + " data directory",
              member));
    }
  }

  private static boolean hasLogFile(FileSystem files, Path root, String pattern)
      throws IOException {
    return files.exists(wal(root))
        && files.list(wal(root)).stream().anyMatch(name -> name.matches(pattern));
  }

  /** Whether a directory has the data of a member. */
  public static boolean isUsed(FileSystem files, Path root) throws IOException {
    return files.exists(root.resolve("member")) || files.exists(root.resolve(NEXT));
  }

  /** Whether a restore into the directory has begun and not ended. */
  public static boolean isRestoring(FileSystem files, Path root) throws IOException {
    return !isUsed(files, root) && files.exists(root.resolve(RESTORING));
  }

  private static void createDurably(FileSystem files, Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent == null) {
      return;
    }
    if (files.exists(directory)) {
      if (!files.exists(directory.resolve("member"))) {
        syncIfAllowed(files, parent); // An earlier process may have made it and ended.
      }
      return;
    }
    createDurably(files, parent);
    files.createDirectories(directory);
    files.syncDirectory(parent);
  }

  private static void syncIfAllowed(FileSystem files, Path directory) throws IOException {
    try {
      files.syncDirectory(directory);
    } catch (AccessDeniedException e) {
      // Then it is not one that a process of this user has written to.
    }
  }

  /** The directory itself. */
  public Path root() {
    return root;
  }

  /** A small file of this name, which is there in a fresh directory too once it is written. */
  public NoteFile note(String name) {
    return new NoteFile(files, root.resolve(name));
  }

  /** A small file that goes with the member's data, when those are moved or replaced. */
  public NoteFile memberNote(String name) {
    return memberNote(files, root, name);
  }

  /** The same for a directory that is not open. */
  public static NoteFile memberNote(FileSystem files, Path root, String name) {
    return new NoteFile(files, root.resolve("member").resolve(name));
  }

  /**
   * Checks that the member's files still have their names. Writes to open files succeed after they
   * are deleted, but no start would find them.
   *
   * @throws StorageException if they are gone
   */
  public void checkPresent() throws StorageException {
    try {
      files.size(root.resolve("member").resolve("identity"));
      if (files.list(wal()).stream().noneMatch(name -> name.endsWith(".wal"))) {
        throw new NoSuchFileException(wal().resolve("*.wal").toString());
      }
    } catch (NoSuchFileException e) {
      throw new StorageException(
          Text.format(
              "storage: data directory %s was deleted or moved while the member ran: %s is missing",
              root, e.getFile()));
    } catch (IOException e) {
      // No evidence: the process may be out of file descriptors.
    }
  }

  /**
   * Checks that this process still holds the directory. Once it does not, every write fails. This
   * method is thread-safe, and does not block.
   *
   * @throws StorageException if another process has taken the directory
   */
  public void checkHeld() throws StorageException {
    Optional<String> loss = lock.loss();
    if (loss.isPresent()) {
      throw new StorageException(
          Text.format(
              "storage: lost data directory %s: %s; run only one process on it, and make scripts and backups skip its file \"lock\"",
              root, loss.get()));
    }
  }

  /** Returns false once {@link #checkHeld} fails. */
  public boolean isHeld() {
    return lock.loss().isEmpty();
  }

  void inspectAfterLapse(DirectoryLock.Inspection inspection) {
    lock.inspectAfterLapse(inspection);
  }

  FileSystem files() {
    return files;
  }

  Path wal() {
    return wal(root);
  }

  Path snapshots() {
    return snapshots(root);
  }

  /** Not there in a directory that only releases before it had been in. */
  Path values() {
    return values(root);
  }

  static Path wal(Path root) {
    return root.resolve("member").resolve("wal");
  }

  static Path snapshots(Path root) {
    return root.resolve("member").resolve("snap");
  }

  static Path values(Path root) {
    return root.resolve("member").resolve("values");
  }

  /**
   * Whose data is in it; empty in a fresh directory.
   *
   * @throws DamagedException if the identity file is missing beside data, or is not as written
   * @throws StorageException if it is in another version of its format, or cannot be read, or a
   *     restore into the directory was not finished, or it has the data of another program
   */
  public Optional<Identity> identity() throws StorageException {
    return identity(files, root);
  }

  /** The same for a directory that is not open. */
  public static Optional<Identity> identity(FileSystem files, Path root) throws StorageException {
    Path member = root.resolve("member");
    Path path = member.resolve("identity");
    try {
      if (isRestoring(files, root)) {
        throw new StorageException(
            Text.format(
                "storage: a restore into %s was not finished: repeat the restore; to start without the backup's data, delete %s",
                root, root.resolve(RESTORING)));
      }
      if (!files.exists(member)) {
        return Optional.empty();
      }
      if (!files.exists(path)) {
        refuseForeign(files, root);
        throw new DamagedException("storage: no identity file in " + member, "identity", 0);
      }
      try (StoreFile file = files.openForRead(path)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), IDENTITY_BYTES_MAX));
        file.read(bytes, 0);
        int version = Identity.version(bytes.array());
        if (version != Identity.FORMAT_VERSION) {
          throw NoteFile.otherVersion(path, version, Identity.FORMAT_VERSION);
        }
        return Optional.of(Identity.decode(bytes.array()));
      }
    } catch (IllegalArgumentException e) {
      throw new DamagedException(
          Text.format("storage: corrupt identity file %s: %s", path, e.getMessage()),
          "identity",
          0);
    } catch (IOException e) {
      throw failure("storage: cannot read " + path, root, e);
    }
  }

  /**
   * Makes the names of all files durable: an earlier process may have ended between giving a name
   * and making it so, and what is found under it now will be relied on.
   */
  void syncNames() throws StorageException {
    try {
      for (Path directory : List.of(root, root.resolve("member"), wal(), snapshots())) {
        files.syncDirectory(directory);
      }
    } catch (IOException e) {
      throw new StorageException("storage: cannot sync the names in " + root, e);
    }
  }

  /** Fills a fresh directory: after a crash it is complete or still fresh. */
  void create(Identity identity, WalOptions options) throws StorageException {
    Path draft = root.resolve("member.tmp");
    try {
      deleteAll(draft);
      files.createDirectories(draft.resolve("wal"));
      files.createDirectories(draft.resolve("snap"));
      LogOwner owner = new LogOwner(identity.clusterId(), identity.memberId());
      Wal.create(files, draft.resolve("wal"), owner, options);
      try (StoreFile file = files.create(draft.resolve("identity"))) {
        file.write(ByteBuffer.wrap(identity.encode()), 0);
        file.force(true);
      }
      files.syncDirectory(draft.resolve("snap"));
      files.syncDirectory(draft);
      files.renameDurably(draft, root.resolve("member"));
    } catch (IOException e) {
      throw new StorageException("storage: cannot create " + root.resolve("member"), e);
    }
  }

  /** Deletes a directory of files and directories of files. */
  private void deleteAll(Path directory) throws IOException {
    if (!files.exists(directory)) {
      return;
    }
    for (String name : files.list(directory)) {
      Path path = directory.resolve(name);
      if (name.equals("wal") || name.equals("snap")) {
        deleteAll(path);
      } else {
        files.delete(path);
      }
    }
    files.delete(directory);
  }

  /** Lets another process have the directory. */
  @Override
  public void close() throws StorageException {
    try {
      lock.close();
    } catch (IOException e) {
      throw new StorageException("storage: cannot release " + root, e);
    }
  }
}
