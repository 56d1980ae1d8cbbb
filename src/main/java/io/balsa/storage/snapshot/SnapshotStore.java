package io.balsa.storage.snapshot;

import io.balsa.data.Text;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.NoDescriptorException;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The directory of snapshot files of one member. One thread only. */
public final class SnapshotStore {
  private static final Comparator<EntryId> ORDER =
      Comparator.comparingLong(EntryId::index).thenComparingLong(EntryId::term);

  private static final String COPY = ".copy";

  private final FileSystem files;
  private final Path directory;
  private final long clusterId;
  private final SpaceReserve reserve;

  /** The snapshots in an existing directory. */
  public SnapshotStore(FileSystem files, Path directory, long clusterId, long reserveBytes) {
    this.files = files;
    this.directory = directory;
    this.clusterId = clusterId;
    this.reserve = new SpaceReserve(files, directory, reserveBytes);
  }

  /**
   * The snapshots there are, by index; which are whole is for {@link #verify} to say.
   *
   * @throws DiskFullException if too many files are open
   */
  public List<EntryId> list() throws StorageException {
    try {
      List<EntryId> ids = new ArrayList<>();
      for (String name : files.list(directory)) {
        if (SnapshotFormat.isSnapshot(name)) {
          ids.add(SnapshotFormat.id(name));
        }
      }
      ids.sort(ORDER);
      return ids;
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot list " + directory, e);
    }
  }

  /** Whether a snapshot has its file. */
  public boolean contains(EntryId last) throws StorageException {
    return exists(path(last));
  }

  /** Whether a snapshot has a copy. */
  public boolean hasCopy(EntryId last) throws StorageException {
    return exists(copyPath(last));
  }

  private boolean exists(Path path) throws StorageException {
    try {
      return files.exists(path);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot look for " + path, e);
    }
  }

  /** The name of a snapshot's file. */
  public static String nameOf(EntryId last) {
    return SnapshotFormat.name(last);
  }

  /**
   * Begins to write a snapshot.
   *
   * @param origin whoever writes: each has one writing at a time, and beginning another drops it
   */
  public SnapshotWriter write(Snapshot snapshot, long origin) throws StorageException {
    return write(snapshot, origin, path(snapshot.last()));
  }

  /**
   * Begins to write a second file of a snapshot, which takes the place of the first if that is
   * lost.
   */
  public SnapshotWriter writeCopy(Snapshot snapshot, long origin) throws StorageException {
    return write(snapshot, origin, copyPath(snapshot.last()));
  }

  private SnapshotWriter write(Snapshot snapshot, long origin, Path target)
      throws StorageException {
    String temporary = SnapshotFormat.name(snapshot.last()) + Text.format(".%016x.tmp", origin);
    return new SnapshotWriter(
        files, directory.resolve(temporary), target, reserve, clusterId, snapshot);
  }

  /**
   * Opens a snapshot; it stays readable when it is deleted meanwhile.
   *
   * @throws DamagedException if head or foot are not what was written
   * @throws DiskFullException if too many files are open
   */
  public SnapshotReader read(EntryId last) throws StorageException {
    return read(path(last));
  }

  private SnapshotReader read(Path path) throws StorageException {
    String name = path.getFileName().toString();
    try {
      return new SnapshotReader(files.openForRead(path), name, clusterId);
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot open " + name, e);
    }
  }

  /**
   * Reads a whole snapshot against its checksums.
   *
   * @throws DamagedException if it is not what was written
   */
  public Snapshot verify(EntryId last) throws StorageException {
    try (SnapshotReader reader = read(last)) {
      reader.verify();
      return reader.snapshot();
    }
  }

  /**
   * Reads the copy of a snapshot against its checksums.
   *
   * @throws DamagedException if it is not what was written
   */
  public void verifyCopy(EntryId last) throws StorageException {
    try (SnapshotReader reader = read(copyPath(last))) {
      reader.verify();
    }
  }

  /**
   * Reads a whole snapshot against its checksums. If it is not what was written it gets the ending
   * {@code .broken}, so that it is kept for whoever wants to look into it but never used, and its
   * copy is tried.
   *
   * @param quarantined the message is added to it
   */
  public Optional<Snapshot> verifyOrQuarantine(EntryId last, List<String> quarantined)
      throws StorageException {
    try {
      return Optional.of(verify(last));
    } catch (DamagedException e) {
      quarantine(last);
      quarantined.add(e.getMessage());
      return promoteCopy(last) ? verifyOrQuarantine(last, quarantined) : Optional.empty();
    }
  }

  private void quarantine(EntryId last) throws StorageException {
    Path path = path(last);
    try {
      files.rename(path, path.resolveSibling(path.getFileName() + ".broken"));
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot set aside " + path, e);
    }
  }

  /** Puts each copy whose snapshot is missing in its place. */
  public void promoteCopies() throws StorageException {
    try {
      for (String name : files.list(directory)) {
        String original =
            name.endsWith(COPY) ? name.substring(0, name.length() - COPY.length()) : "";
        if (SnapshotFormat.isSnapshot(original) && !contains(SnapshotFormat.id(original))) {
          promoteCopy(SnapshotFormat.id(original));
        }
      }
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot list " + directory, e);
    }
  }

  private boolean promoteCopy(EntryId last) throws StorageException {
    if (!hasCopy(last)) {
      return false;
    }
    try {
      files.renameDurably(copyPath(last), path(last));
      return true;
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot rename " + copyPath(last), e);
    }
  }

  /**
   * Deletes the copy of a snapshot durably, if it has one.
   *
   * @throws DiskFullException if too many files are open
   */
  public void deleteCopy(EntryId last) throws StorageException {
    try {
      if (hasCopy(last)) {
        files.delete(copyPath(last));
        files.syncDirectory(directory);
      }
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot delete " + copyPath(last), e);
    }
  }

  /** Deletes what interrupted writings left behind; returns the names. */
  public List<String> deleteTemporary() throws StorageException {
    List<String> deleted = new ArrayList<>();
    try {
      for (String name : files.list(directory)) {
        if (name.endsWith(".tmp")) {
          files.delete(directory.resolve(name));
          deleted.add(name);
        }
      }
      return deleted;
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot clean up " + directory, e);
    }
  }

  /** Deletes a snapshot and its copy. */
  public void delete(EntryId last) throws StorageException {
    deleteCopy(last);
    try {
      files.delete(path(last));
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot delete " + path(last), e);
    }
  }

  private Path path(EntryId last) {
    return directory.resolve(SnapshotFormat.name(last));
  }

  private Path copyPath(EntryId last) {
    return directory.resolve(SnapshotFormat.name(last) + COPY);
  }
}
