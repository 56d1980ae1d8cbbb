package io.balsa.restore;

import io.balsa.data.Text;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.BackupOffer;
import io.balsa.engine.membership.BackupOffer.State;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The backup that the setting {@code restore-from} names: a file, or the newest of the scheduled
 * backups in a directory. One thread at a time; waits for the disk.
 */
public final class BackupSource {
  private static final int NAMED_MAX = 3;

  private record Stamp(Path file, long bytes, FileTime modified) {}

  private final Path path;
  private Stamp verified; // Null before the first file.
  private BackupOffer offer;

  public BackupSource(Path path) {
    this.path = path;
  }

  /** Looks again. A file is read only once, unless it changes or could not be opened. */
  public BackupOffer check(Progress progress) {
    try {
      return Files.isDirectory(path) ? checkDirectory(progress) : check(path, progress);
    } catch (NoSuchFileException e) {
      return BackupOffer.notReady(State.MISSING, e.getFile() + " does not exist");
    } catch (AccessDeniedException e) {
      return BackupOffer.notReady(State.UNUSABLE, "this user may not read " + e.getFile());
    } catch (IOException e) {
      return BackupOffer.notReady(State.UNUSABLE, Text.format("%s cannot be read: %s", path, e));
    }
  }

  /**
   * The newest backup of several clusters may be that of one which was founded empty by mistake.
   */
  private BackupOffer checkDirectory(Progress progress) throws IOException {
    Map<Long, BackupName> newest = new TreeMap<>();
    BackupName.list(path).forEach(name -> newest.put(name.clusterId(), name));
    if (newest.isEmpty()) {
      return BackupOffer.notReady(State.MISSING, path + " has no scheduled backup");
    }
    List<Path> files =
        newest.values().stream()
            .sorted(Comparator.comparing(BackupName::taken).reversed())
            .limit(NAMED_MAX)
            .map(name -> path.resolve(name.fileName()))
            .toList();
    return files.size() == 1
        ? check(files.get(0), progress)
        : BackupOffer.notReady(
            State.UNUSABLE,
            Text.format(
                "%s has backups of %d clusters; name the file to restore. Their newest are %s",
                path,
                newest.size(),
                files.stream().map(Path::toString).collect(Collectors.joining(", "))));
  }

  private BackupOffer check(Path file, Progress progress) throws IOException {
    file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
    Stamp stamp = new Stamp(file, Files.size(file), Files.getLastModifiedTime(file));
    if (stamp.equals(verified)) {
      return offer;
    }
    try {
      Restoration.Contents contents =
          Restoration.inspect(file, new Restoration.Reading(false, progress));
      offer =
          new BackupOffer(State.READY, file.toString(), contents.clusterId(), contents.revision());
    } catch (StorageException e) {
      if (e.getCause() instanceof IOException unread) {
        throw unread;
      }
      offer =
          BackupOffer.notReady(
              State.UNUSABLE, "the backup is unusable, so name another file: " + e.getMessage());
    }
    verified = stamp;
    return offer;
  }
}
