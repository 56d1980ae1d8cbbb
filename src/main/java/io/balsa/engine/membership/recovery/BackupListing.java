package io.balsa.engine.membership.recovery;

import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.Lineage;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Lists the scheduled backups in a backup directory, and finds the newest among them. The backups
 * may come from several clusters, because each restore or recovery creates a new cluster.
 *
 * @param failure why the directory could not be read; empty if it was read or does not exist
 */
public record BackupListing(
    String directory, List<BackupListing.ListedBackup> backups, String failure) {
  /** The listing of an instance that has no backup directory. */
  public static final BackupListing NONE = new BackupListing("", List.of(), "");

  // Within one cluster the revision counts first, because clocks may be wrong.
  private static final Comparator<ListedBackup> BY_REVISION =
      Comparator.comparingLong(ListedBackup::revision).thenComparingLong(ListedBackup::takenMillis);
  private static final Comparator<ListedBackup> BY_TIME =
      Comparator.comparingLong(ListedBackup::takenMillis)
          .thenComparingLong(ListedBackup::revision)
          .thenComparing(ListedBackup::path);

  /**
   * Describes one backup file.
   *
   * @param label needed only for the newest backup of each cluster
   * @param appliedIndex the log index of the saved state, or 0 if it is unknown; likewise needed
   *     only for the newest backup
   */
  public record ListedBackup(
      String path,
      long clusterId,
      long takenMillis,
      long revision,
      boolean isPinned,
      BackupLabel label,
      long appliedIndex) {
    /** Describes the backup's cluster and time, for messages. */
    public String origin() {
      return Text.format(
          "cluster %x%s, taken %s%s",
          clusterId,
          label.token().isEmpty() ? "" : ", token " + label.token(),
          Instant.ofEpochMilli(takenMillis),
          isPinned ? ", pinned" : "");
    }
  }

  public BackupListing {
    backups = List.copyOf(backups);
  }

  public static BackupListing unreadable(String directory, String failure) {
    return new BackupListing(directory, List.of(), failure);
  }

  /** Returns the newest backup of each cluster, most recent first. */
  public List<ListedBackup> newestPerCluster() {
    return byCluster().stream()
        .map(own -> own.stream().max(BY_REVISION).orElseThrow())
        .sorted(BY_TIME.reversed())
        .toList();
  }

  private Collection<List<ListedBackup>> byCluster() {
    return backups.stream().collect(Collectors.groupingBy(ListedBackup::clusterId)).values();
  }

  /** Returns the cluster's newest backup if it has log entries beyond this index. */
  Optional<ListedBackup> newerThan(long clusterId, long index) {
    return newestPerCluster().stream()
        .filter(backup -> backup.clusterId() == clusterId && backup.appliedIndex() > index)
        .findFirst();
  }

  public Optional<ListedBackup> newest() {
    return newestPerCluster().stream().findFirst();
  }

  /**
   * Returns the final backup of each history, most recent first. A backup is final if no later
   * cluster is recorded as continuing from it. A single result holds the latest state in the
   * directory. With several results, an operator must choose.
   *
   * @param token the cluster token of the instance that would restore. Links to or from clusters
   *     with another token are ignored
   */
  List<ListedBackup> historyEnds(String token) {
    List<ListedBackup> last = newestPerCluster();
    return byCluster().stream()
        .flatMap(own -> historyEndsOfCluster(own).stream())
        .filter(end -> last.stream().noneMatch(other -> continues(other, end, token)))
        .sorted(BY_TIME.reversed())
        .toList();
  }

  /**
   * Returns the final backups under one cluster ID. There are two if a pinned backup has a higher
   * revision than later backups, because it then comes from an earlier cluster with the same ID.
   */
  private static List<ListedBackup> historyEndsOfCluster(List<ListedBackup> own) {
    ListedBackup highest = own.stream().max(BY_REVISION).orElseThrow();
    return own.stream()
        .filter(each -> highest.isPinned() && !each.isPinned())
        .filter(each -> each.takenMillis() > highest.takenMillis())
        .max(BY_REVISION)
        .map(later -> List.of(later, highest))
        .orElse(List.of(highest));
  }

  private static boolean continues(ListedBackup later, ListedBackup earlier, String token) {
    List<Lineage.Link> path = later.label().lineage().since(earlier.clusterId());
    return !path.isEmpty()
        && path.get(0).revision() >= earlier.revision()
        && hasToken(later, token)
        && hasToken(earlier, token);
  }

  private static boolean hasToken(ListedBackup backup, String token) {
    return backup.label().token().isEmpty() || backup.label().token().equals(token);
  }

  /** Returns the warning to log when an empty cluster is bootstrapped although backups exist. */
  public Optional<String> bootstrapWarning() {
    return newest()
        .map(
            newest ->
                Text.format(
                    "founding an empty cluster, although backup-dir has backups of another"
                        + " cluster; the newest is %s (%s)",
                    newest.path(), newest.origin()));
  }
}
