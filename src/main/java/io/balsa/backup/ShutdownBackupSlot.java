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
 * Keeps only the newest of the final backups that a cluster's voters take when they shut down.
 * Several voters may write these shutdown backups to the same directory at once, without a lock.
 *
 * <p>The newest backup is the one with the highest revision. If revisions are equal, the applied
 * log index decides, because changes to users and leases do not raise the revision.
 *
 * <p>Every call blocks, and may hang.
 */
final class ShutdownBackupSlot {
  private final BackupDirectory directory;
  private final long clusterId;

  ShutdownBackupSlot(BackupDirectory directory, long clusterId) {
    this.directory = directory;
    this.clusterId = clusterId;
  }

  /**
   * Returns the newest scheduled or shutdown backup, if its state is at least as new as the given
   * state.
   */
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

  /**
   * Writes a backup and returns it. If another member has meanwhile saved the same or a newer
   * state, returns that member's backup instead.
   *
   * <p>A restore chooses a backup by file name, which contains the revision and a timestamp but not
   * the applied index. This method therefore advances the timestamp if necessary, so that the newer
   * state sorts last.
   */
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
      // Create the marker first, so that the file never counts as a scheduled backup. The marker
      // also keeps two members from taking the same name.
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
   * Deletes all shutdown backups except the one with the newest state. If two members write at the
   * same time, at least one of them sees both files.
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
    // A recent marker without a backup may belong to a member that is about to rename its file.
    Instant abandoned = now.minus(Duration.ofMillis(BackupDirectory.WRITE_MILLIS_MAX));
    for (BackupName missing : directory.strayMarks(clusterId)) {
      if (missing.taken().isBefore(abandoned)) {
        directory.deleteMarked(missing);
      }
    }
  }
}
