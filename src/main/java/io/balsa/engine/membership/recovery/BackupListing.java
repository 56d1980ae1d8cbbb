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
 * The scheduled backups in a directory, of all clusters.
 *
 * @param failure why it could not be read; empty if it could, or does not exist
 */
public record BackupListing(
    String directory, List<BackupListing.ListedBackup> backups, String failure) {
  /** Without a directory. */
  public static final BackupListing NONE = new BackupListing("", List.of(), "");

  // Within one cluster the revision counts first, because clocks may be wrong.
  private static final Comparator<ListedBackup> BY_REVISION =
      Comparator.comparingLong(ListedBackup::revision).thenComparingLong(ListedBackup::takenMillis);
  private static final Comparator<ListedBackup> BY_TIME =
      Comparator.comparingLong(ListedBackup::takenMillis)
          .thenComparingLong(ListedBackup::revision)
          .thenComparing(ListedBackup::path);

  /**
   * One backup.
   *
   * @param label needed only for the last backup of each cluster
   * @param appliedIndex the log index of its state, or 0 if it is unknown; likewise needed only for
   *     the last backup
   */
  public record ListedBackup(
      String path,
      long clusterId,
      long takenMillis,
      long revision,
      boolean isPinned,
      BackupLabel label,
      long appliedIndex) {
    /** For people. */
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

  /** The last backup of each cluster, the latest first. */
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
   * The backups that no recorded link leads on from, the latest first. If there is only one, it has
   * the last state of the only history in the directory; otherwise a person must choose.
   *
   * @param token of the instance that would restore. No link to or from another one is followed
   */
  List<ListedBackup> historyEnds(String token) {
    List<ListedBackup> last = newestPerCluster();
    return byCluster().stream()
        .flatMap(own -> historyEndsOfCluster(own).stream())
        .filter(end -> last.stream().noneMatch(other -> continues(other, end, token)))
        .sorted(BY_TIME.reversed())
        .toList();
  }

  /** Pinned backups that later ones have not overtaken are of an earlier cluster with this ID. */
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

  /** What to log when an empty cluster is founded beside these backups. */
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
