package io.balsa.backup;

import io.balsa.restore.BackupName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The backups of one cluster in a directory, without pinned ones. Pure.
 *
 * @param backups {@link BackupName#OLDEST_FIRST}
 */
record Listing(List<BackupName> backups) {
  /** A backup is pinned while a file has its name with this ending. */
  static final String PIN = ".keep";

  static final Listing EMPTY = new Listing(List.of());

  Listing {
    backups = backups.stream().sorted(BackupName.OLDEST_FIRST).toList();
  }

  static Listing of(List<String> fileNames, long clusterId) {
    Set<String> all = Set.copyOf(fileNames);
    return new Listing(
        fileNames.stream()
            .filter(name -> !all.contains(name + PIN))
            .flatMap(name -> BackupName.parse(name).stream())
            .filter(backup -> backup.clusterId() == clusterId)
            .toList());
  }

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
    return newest().filter(backup -> backup.revision() > revision).isPresent();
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
