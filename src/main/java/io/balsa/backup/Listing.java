package io.balsa.backup;

import io.balsa.restore.BackupName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups of one cluster in a directory, without pinned ones. Pure.
 *
 * @param backups the scheduled ones, {@link BackupName#OLDEST_FIRST}
 * @param shutdownBackups those of stopping voters. They count neither for the schedule nor as
 *     history
 */
record Listing(List<BackupName> backups, List<BackupName> shutdownBackups) {
  /** A file with a backup's name and this ending marks it as a last backup. */
  static final String SHUTDOWN_MARK = ".last";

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
                    backup -> all.contains(backup.fileName() + SHUTDOWN_MARK)));
    return new Listing(byMark.get(false), byMark.get(true));
  }

  /** The cluster's backups that have a {@link #SHUTDOWN_MARK} mark, but no file. */
  static List<BackupName> strayMarks(List<String> fileNames, long clusterId) {
    return fileNames.stream()
        .filter(name -> name.endsWith(SHUTDOWN_MARK))
        .map(name -> name.substring(0, name.length() - SHUTDOWN_MARK.length()))
        .filter(name -> !fileNames.contains(name))
        .flatMap(name -> BackupName.parse(name).stream())
        .filter(backup -> backup.clusterId() == clusterId)
        .toList();
  }

  /** Both kinds, {@link BackupName#OLDEST_FIRST}. */
  List<BackupName> all() {
    return Stream.concat(backups.stream(), shutdownBackups.stream())
        .sorted(BackupName.OLDEST_FIRST)
        .toList();
  }

  /** The newest scheduled backup. */
  Optional<BackupName> newest() {
    return newestUntil(Long.MAX_VALUE);
  }

  /** The newest of those that are not dated later. */
  Optional<BackupName> newestUntil(long clockMillis) {
    return backups.stream()
        .filter(backup -> backup.taken().toEpochMilli() <= clockMillis)
        .max(BackupName.OLDEST_FIRST);
  }

  /**
   * Whether a backup has a higher revision. If a linearizable read after the listing gave {@code
   * revision}, all these backups belong to an earlier cluster with the same ID: a manual cluster
   * that is founded again begins at revision 1. They must be pinned before it overtakes them.
   */
  boolean isAheadOf(long revision) {
    return all().stream().anyMatch(backup -> backup.revision() > revision);
  }

  /**
   * What may be deleted now that {@code verified} is durable, the oldest first. Only older backups
   * count: of two members that both think they lead, one keeps the other's file.
   */
  List<BackupName> surplus(BackupName verified, int kept) {
    List<BackupName> older =
        backups.stream()
            .filter(backup -> BackupName.OLDEST_FIRST.compare(backup, verified) < 0)
            .toList();
    return older.subList(0, Math.max(0, older.size() - (kept - 1)));
  }
}
