package io.balsa.backup;

import io.balsa.engine.backup.Progress;
import io.balsa.restore.BackupName;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The place of one cluster's last backup in a directory. Several members may fill it at once,
 * without a lock, and the newest state stays. Every call may hang.
 *
 * <p>Changes of users and leases raise no revision, so the log index decides between backups of one
 * revision. A restore goes by their names alone, so the newer state must get the later time.
 */
final class ShutdownBackupSlot {
  private final BackupDirectory directory;
  private final long clusterId;

  ShutdownBackupSlot(BackupDirectory directory, long clusterId) {
    this.directory = directory;
    this.clusterId = clusterId;
  }

  /** The newest backup of either kind, if it has this state or a later one. */
  Optional<BackupName> covering(long revision, long appliedIndex) throws IOException {
    Optional<BackupName> newest = newest();
    return newest.isPresent() && covers(newest.get(), revision, appliedIndex)
        ? newest
        : Optional.empty();
  }

  private Optional<BackupName> newest() throws IOException {
    return directory.list(clusterId).all().stream().max(BackupName.OLDEST_FIRST);
  }

  private boolean covers(BackupName backup, long revision, long appliedIndex) throws IOException {
    return backup.revision() > revision
        || (backup.revision() == revision && directory.appliedIndex(backup) >= appliedIndex);
  }

  /** Writes a backup. Returns it, or a backup of another member that covers it by then. */
  BackupName fill(
      BackupDirectory.WriteRequest request, BackupDirectory.Source source, Progress progress)
      throws IOException, StorageException {
    try (BackupDirectory.Draft draft = directory.new Draft(request)) {
      BackupName backup = draft.fill(source, progress);
      Optional<BackupName> existing = newest();
      if (existing.isPresent() && covers(existing.get(), backup.revision(), draft.appliedIndex())) {
        return existing.get();
      }
      if (existing.isPresent() && BackupName.OLDEST_FIRST.compare(existing.get(), backup) >= 0) {
        backup = secondAfter(existing.get());
      }
      // The mark comes first, so that the file never counts as a scheduled backup. It also keeps
      // two members from taking one name.
      while (!directory.mark(backup)) {
        progress.reached(0, 0);
        backup = secondAfter(backup);
      }
      draft.name(backup, progress);
      return backup;
    }
  }

  private static BackupName secondAfter(BackupName backup) {
    return new BackupName(backup.clusterId(), backup.taken().plusSeconds(1), backup.revision());
  }

  /**
   * Deletes all last backups but the one with the newest state. Of two members that fill the slot
   * at once, at least one sees both files.
   */
  void prune(Instant now, Progress progress) throws IOException, StorageException {
    List<BackupName> backups = directory.list(clusterId).shutdownBackups();
    Map<BackupName, Long> indexes = new HashMap<>();
    for (BackupName backup : backups) {
      indexes.put(backup, directory.appliedIndex(backup));
    }
    List<BackupName> oldestFirst =
        backups.stream()
            .sorted(
                Comparator.comparingLong(BackupName::revision)
                    .thenComparing(indexes::get)
                    .thenComparing(BackupName::taken))
            .toList();
    for (BackupName old : oldestFirst.subList(0, Math.max(0, oldestFirst.size() - 1))) {
      progress.reached(0, 0);
      directory.deleteMarked(old);
    }
    // A recent mark without a file may be that of a member which is about to name its own.
    Instant abandoned = now.minus(Duration.ofMillis(BackupDirectory.WRITE_MILLIS_MAX));
    for (BackupName missing : directory.strayMarks(clusterId)) {
      if (missing.taken().isBefore(abandoned)) {
        directory.deleteMarked(missing);
      }
    }
  }
}
