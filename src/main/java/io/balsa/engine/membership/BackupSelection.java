package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.engine.Lineage;
import io.balsa.engine.RestoreOrder;
import io.balsa.engine.membership.Archive.Saved;
import io.balsa.engine.membership.BackupOffer.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the backup that one instance's {@code restore-from} stands for. A directory stands for the
 * end of its only history. A file stands for itself, until the cluster that this order made of it
 * has left backups.
 *
 * @param token of the instance
 * @param own what its {@code backup-dir} has
 */
public record BackupSelection(
    RestoreOrder order, String token, Archive own, BackupFiles files, long clockMillis) {
  private static final int LISTED_MAX = 8;

  /** Waits for the files. */
  public BackupOffer offer() {
    BackupOffer found = files.list(order.path()).map(this::ofDirectory).orElseGet(this::ofFile);
    BackupOffer.Terms terms = found.terms().orElseThrow();
    return order.isExpired(clockMillis) && !terms.isWithheld() ? expired(terms.isFile()) : found;
  }

  /** A file that was named long ago is rarely the newest backup. */
  private BackupOffer expired(boolean isFile) {
    return BackupOffer.withheld(
        order,
        isFile,
        Text.format(
            "the date of %s has passed in UTC; to restore, set %s; to begin an empty cluster, remove restore-from",
            order,
            order.lineFor(
                isFile && own.newest().isPresent() ? own.directory() : order.path(), clockMillis)));
  }

  private BackupOffer ofDirectory(Archive archive) {
    List<Saved> ends = archive.ends(token);
    if (ends.size() == 1) {
      Saved end = ends.get(0);
      List<Long> ancestors =
          end.label().lineage().links().stream().map(Lineage.Link::predecessor).toList();
      return files
          .verify(end.path())
          .under(new BackupOffer.Terms(order, false, false, end.takenMillis(), ancestors, ""));
    }
    BackupOffer lacking =
        !archive.failure().isEmpty()
            ? BackupOffer.notReady(State.UNUSABLE, archive.failure())
            : ends.isEmpty()
                ? BackupOffer.notReady(State.MISSING, order.path() + " has no scheduled backup")
                : BackupOffer.notReady(State.UNUSABLE, choices(ends));
    return lacking.under(BackupOffer.Terms.of(order, false));
  }

  private String choices(List<Saved> ends) {
    return Text.format(
        "%s has %d histories that do not follow from one another; name the file to restore, the latest first: %s",
        order.path(),
        ends.size(),
        ends.stream()
            .limit(LISTED_MAX)
            .map(
                end -> Text.format("%s (%s)", order.lineFor(end.path(), clockMillis), end.origin()))
            .collect(Collectors.joining("; ")));
  }

  private BackupOffer ofFile() {
    BackupOffer found = files.verify(order.path());
    if (!found.isReady()) {
      boolean isFile = found.state() != State.MISSING || order.path().endsWith(".db");
      return found.under(BackupOffer.Terms.of(order, isFile));
    }
    Optional<Saved> newer =
        own.lastOfEach().stream().filter(it -> stemsFrom(it, found)).findFirst();
    if (newer.isPresent() && !order.isAlways()) {
      return BackupOffer.withheld(
          order,
          true,
          Text.format(
              "%s has been restored by this restore-from value before, and newer backups have"
                  + " followed; to restore the newest backup, set %s (%s); to discard the newer"
                  + " writes, set %s",
              order.path(),
              order.lineFor(newer.get().path(), clockMillis),
              newer.get().origin(),
              order.lineFor(order.path(), clockMillis)));
    }
    long takenMillis = files.takenMillis(order.path());
    Optional<Saved> later =
        newer.or(() -> own.newest().filter(it -> it.takenMillis() > takenMillis));
    return found.under(
        new BackupOffer.Terms(order, true, false, takenMillis, List.of(), caution(later)));
  }

  private boolean stemsFrom(Saved backup, BackupOffer file) {
    return backup.label().lineage().links().stream()
        .anyMatch(
            link ->
                link.wasOrderedBy(order)
                    && link.predecessor() == file.clusterId()
                    && link.revision() == file.revision());
  }

  private String caution(Optional<Saved> newer) {
    if (newer.isPresent()) {
      return Text.format(
          "restore-from=%s ignores newer backups; the newest is %s (%s)",
          order, newer.get().path(), newer.get().origin());
    }
    // The backup directory may be what the disaster has taken.
    return own.failure().isEmpty()
        ? ""
        : "restore-from proceeds without checking for newer backups: " + own.failure();
  }
}
