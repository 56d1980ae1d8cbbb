package io.balsa.engine.membership;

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
public record Archive(String directory, List<Archive.Saved> backups, String failure) {
  /** Without a directory. */
  public static final Archive NONE = new Archive("", List.of(), "");

  // Within one cluster the revision counts first, because clocks may be wrong.
  private static final Comparator<Saved> BY_REVISION =
      Comparator.comparingLong(Saved::revision).thenComparingLong(Saved::takenMillis);
  private static final Comparator<Saved> BY_TIME =
      Comparator.comparingLong(Saved::takenMillis)
          .thenComparingLong(Saved::revision)
          .thenComparing(Saved::path);

  /**
   * One backup.
   *
   * @param label needed only for the last backup of each cluster
   * @param appliedIndex the log index of its state, or 0 if it is unknown; likewise needed only for
   *     the last backup
   */
  public record Saved(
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

  public Archive {
    backups = List.copyOf(backups);
  }

  public static Archive unreadable(String directory, String failure) {
    return new Archive(directory, List.of(), failure);
  }

  /** The last backup of each cluster, the latest first. */
  public List<Saved> lastOfEach() {
    return byCluster().stream()
        .map(own -> own.stream().max(BY_REVISION).orElseThrow())
        .sorted(BY_TIME.reversed())
        .toList();
  }

  private Collection<List<Saved>> byCluster() {
    return backups.stream().collect(Collectors.groupingBy(Saved::clusterId)).values();
  }

  /** Returns the cluster's newest backup if it has log entries beyond this index. */
  Optional<Saved> newerThan(long clusterId, long index) {
    return lastOfEach().stream()
        .filter(backup -> backup.clusterId() == clusterId && backup.appliedIndex() > index)
        .findFirst();
  }

  public Optional<Saved> newest() {
    return lastOfEach().stream().findFirst();
  }

  /**
   * The backups that no recorded link leads on from, the latest first. If there is only one, it has
   * the last state of the only history in the directory; otherwise a person must choose.
   *
   * @param token of the instance that would restore. No link to or from another one is followed
   */
  List<Saved> ends(String token) {
    List<Saved> last = lastOfEach();
    return byCluster().stream()
        .flatMap(own -> endsOfOne(own).stream())
        .filter(end -> last.stream().noneMatch(other -> continues(other, end, token)))
        .sorted(BY_TIME.reversed())
        .toList();
  }

  /** Pinned backups that later ones have not overtaken are of an earlier cluster with this ID. */
  private static List<Saved> endsOfOne(List<Saved> own) {
    Saved highest = own.stream().max(BY_REVISION).orElseThrow();
    return own.stream()
        .filter(each -> highest.isPinned() && !each.isPinned())
        .filter(each -> each.takenMillis() > highest.takenMillis())
        .max(BY_REVISION)
        .map(later -> List.of(later, highest))
        .orElse(List.of(highest));
  }

  private static boolean continues(Saved later, Saved earlier, String token) {
    List<Lineage.Link> path = later.label().lineage().since(earlier.clusterId());
    return !path.isEmpty()
        && path.get(0).revision() >= earlier.revision()
        && hasToken(later, token)
        && hasToken(earlier, token);
  }

  private static boolean hasToken(Saved backup, String token) {
    return backup.label().token().isEmpty() || backup.label().token().equals(token);
  }

  /** What to log when an empty cluster is founded beside these backups. */
  public Optional<String> foundingWarning() {
    return newest()
        .map(
            newest ->
                Text.format(
                    "founding an empty cluster, although backup-dir has backups of another"
                        + " cluster; the newest is %s (%s)",
                    newest.path(), newest.origin()));
  }
}
