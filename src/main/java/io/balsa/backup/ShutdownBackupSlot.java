package io.balsa.backup;

import io.balsa.engine.BackupListing.ListedBackup;
import io.balsa.engine.DataPosition;
import io.balsa.engine.Lineage;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.recovery.DataCopies;
import io.balsa.raft.message.EntryId;
import io.balsa.restore.BackupHeaders;
import io.balsa.restore.BackupName;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps only the newest of the final backups that a cluster's voters take when they shut down.
 * Several voters may write these shutdown backups to the same directory at once, without a lock.
 *
 * <p>The newest backup is the one with the highest revision. If revisions are equal, the applied
 * log entry decides, because changes to users and leases do not raise the revision. A file that
 * cannot be read may be the newest or be useless, so it is kept, and a new backup is written beside
 * it.
 *
 * <p>Every call blocks, and may hang.
 */
final class ShutdownBackupSlot {
  private final BackupDirectory directory;
  private final long clusterId;
  private final BackupHeaders headers = new BackupHeaders();

  ShutdownBackupSlot(BackupDirectory directory, long clusterId) {
    this.directory = directory;
    this.clusterId = clusterId;
  }

  /**
   * Returns the newest readable backup, scheduled or not, if its state is at least as new as the
   * given state.
   */
  Optional<BackupName> covering(long revision, long appliedIndex) throws IOException {
    return newest()
        .filter(backup -> covers(backup, revision, new EntryId(0, appliedIndex)))
        .map(ShutdownBackupSlot::nameOf);
  }

  private Optional<ListedBackup> newest() throws IOException {
    return directory.copies(directory.list(clusterId), headers).readableBackups().findFirst();
  }

  private static BackupName nameOf(ListedBackup backup) {
    return new BackupName(
        backup.clusterId(), Instant.ofEpochMilli(backup.takenMillis()), backup.revision());
  }

  private boolean covers(ListedBackup backup, long revision, EntryId applied) {
    DataPosition state =
        new DataPosition(clusterId, Lineage.NONE, applied, applied.index(), revision, 0);
    return backup.revision() > revision
        || (backup.revision() == revision && backup.position().includes(state));
  }

  /**
   * Writes a backup and returns it. If another member has meanwhile saved the same or a newer
   * state, returns that member's backup instead.
   *
   * <p>Operators choose a backup by file name, which contains the revision and a timestamp but not
   * the applied index. This method therefore advances the timestamp if necessary, so that the newer
   * state sorts last.
   */
  BackupName fill(
      BackupDirectory.WriteRequest request, BackupDirectory.Source source, Progress progress)
      throws IOException, StorageException {
    try (BackupDirectory.Draft draft = directory.new Draft(request)) {
      BackupName backup = draft.fill(source, progress);
      Optional<ListedBackup> newest = newest();
      Optional<BackupName> existing = newest.map(ShutdownBackupSlot::nameOf);
      if (newest.isPresent() && covers(newest.get(), backup.revision(), draft.applied())) {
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
   * Deletes the shutdown backups that are known not to have the newest state. If two members write
   * at the same time, at least one of them sees both files.
   */
  void prune(Instant now, Progress progress) throws IOException, StorageException {
    List<BackupName> backups = directory.list(clusterId).shutdownBackups();
    DataCopies copies = directory.copies(new Listing(List.of(), backups), headers);
    List<BackupName> kept =
        Stream.concat(copies.readableBackups(), copies.unreadableBackups())
            .map(ShutdownBackupSlot::nameOf)
            .toList();
    for (BackupName old : backups.stream().filter(backup -> !kept.contains(backup)).toList()) {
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
