package io.balsa.backup;

import io.balsa.restore.BackupName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the names of one cluster's backups in a directory, and decides which backups may be
 * deleted. It leaves out pinned backups, which a marker file protects from deletion. It performs no
 * I/O.
 *
 * @param backups the scheduled backups, sorted {@link BackupName#OLDEST_FIRST}
 * @param shutdownBackups the backups that voters took while stopping. They affect neither the
 *     schedule nor the number of scheduled backups that are kept
 */
record Listing(List<BackupName> backups, List<BackupName> shutdownBackups) {
  static final Listing EMPTY = new Listing(List.of(), List.of());

  Listing {
    backups = backups.stream().sorted(BackupName.OLDEST_FIRST).toList();
    shutdownBackups = List.copyOf(shutdownBackups);
  }

  static Listing of(List<String> fileNames, long clusterId) {
    Set<String> all = Set.copyOf(fileNames);
    Map<Boolean, List<BackupName>> byMark =
        fileNames.stream()
            .filter(name -> !all.contains(name + BackupName.PIN))
            .flatMap(name -> BackupName.parse(name).stream())
            .filter(backup -> backup.clusterId() == clusterId)
            .collect(
                Collectors.partitioningBy(
                    backup -> all.contains(backup.fileName() + BackupName.SHUTDOWN_MARK)));
    return new Listing(byMark.get(false), byMark.get(true));
  }

  /** Returns the cluster's backups whose marker file exists without the backup file. */
  static List<BackupName> strayMarks(List<String> fileNames, long clusterId) {
    return fileNames.stream()
        .filter(name -> name.endsWith(BackupName.SHUTDOWN_MARK))
        .map(name -> name.substring(0, name.length() - BackupName.SHUTDOWN_MARK.length()))
        .filter(name -> !fileNames.contains(name))
        .flatMap(name -> BackupName.parse(name).stream())
        .filter(backup -> backup.clusterId() == clusterId)
        .toList();
  }

  /** Returns the scheduled and shutdown backups, sorted {@link BackupName#OLDEST_FIRST}. */
  List<BackupName> all() {
    return Stream.concat(backups.stream(), shutdownBackups.stream())
        .sorted(BackupName.OLDEST_FIRST)
        .toList();
  }

  /** The newest scheduled backup. */
  Optional<BackupName> newest() {
    return newestUntil(Long.MAX_VALUE);
  }

  /** Returns the newest scheduled backup whose timestamp is not after the given time. */
  Optional<BackupName> newestUntil(long clockMillis) {
    return backups.stream()
        .filter(backup -> backup.taken().toEpochMilli() <= clockMillis)
        .max(BackupName.OLDEST_FIRST);
  }

  /**
   * Returns whether any backup has a revision above {@code revision}.
   *
   * <p>If that revision comes from a linearizable read after the listing, then all listed backups
   * belong to an earlier cluster with the same ID. This happens when a cluster with manual
   * membership is bootstrapped again, and restarts at revision 1. The backups must be pinned before
   * the new cluster overtakes their revisions.
   */
  boolean isAheadOf(long revision) {
    return all().stream().anyMatch(backup -> backup.revision() > revision);
  }

  /**
   * Returns the backups that may be deleted now that {@code verified} is durable, oldest first.
   * Only older backups are considered, so two members that both believe they are the leader cannot
   * delete each other's new file.
   */
  List<BackupName> surplus(BackupName verified, int kept) {
    List<BackupName> older =
        backups.stream()
            .filter(backup -> BackupName.OLDEST_FIRST.compare(backup, verified) < 0)
            .toList();
    return older.subList(0, Math.max(0, older.size() - (kept - 1)));
  }
}
