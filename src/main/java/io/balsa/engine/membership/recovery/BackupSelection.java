package io.balsa.engine.membership.recovery;

import io.balsa.data.Text;
import io.balsa.engine.BackupListing;
import io.balsa.engine.BackupListing.ListedBackup;
import io.balsa.engine.Lineage;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BackupOffer.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Resolves one instance's {@code restore-from} setting to the backup file that it should restore.
 *
 * <p>If the setting names a directory, the result is the newest backup there. If that directory
 * holds backups of unrelated clusters, or an unreadable backup that may be the newest, an operator
 * must decide.
 *
 * <p>If the setting names a file, the result is normally that file. But an operator may forget to
 * remove the setting after a restore. The next loss of all data would then bring back the old file,
 * although newer backups exist. So the file is refused if the same setting has restored it before,
 * and the restored cluster has written backups since.
 *
 * @param token the configured cluster token, which tells this deployment's backups from those of
 *     others
 * @param ownBackups the contents of {@code backup-dir}, where the instance writes its scheduled
 *     backups
 */
public record BackupSelection(
    RestoreRequest request,
    String token,
    BackupListing ownBackups,
    BackupFiles files,
    long clockMillis) {
  private static final int LISTED_MAX = 8;

  /** Selects and verifies the backup. This method blocks on IO. */
  public BackupOffer offer() {
    BackupOffer found = files.list(request.path()).map(this::ofDirectory).orElseGet(this::ofFile);
    BackupOffer.RankingInfo ranking = found.ranking().orElseThrow();
    return request.isExpired(clockMillis) && !ranking.isWithheld()
        ? expired(ranking.isFile())
        : found;
  }

  /**
   * Withholds an expired request. The advice prefers the backup directory, because a file that was
   * named long ago is rarely the newest backup.
   */
  private BackupOffer expired(boolean isFile) {
    return BackupOffer.withheld(
        request,
        isFile,
        Text.format(
            "the date of %s has passed in UTC; to restore, set %s; to begin an empty cluster, remove restore-from",
            request,
            request.suggestedSetting(
                isFile && ownBackups.newest().isPresent() ? ownBackups.directory() : request.path(),
                clockMillis)));
  }

  private BackupOffer ofDirectory(BackupListing backupListing) {
    DataCopies copies = DataCopies.ofBackups(token, backupListing);
    List<ListedBackup> ends = copies.historyEnds().stream().map(DataCopy.Backup::file).toList();
    Optional<String> unknown =
        copies.all(DataCopy.UnknownDirectory.class).stream()
            .map(DataCopy.UnknownDirectory::failure)
            .findFirst()
            .or(() -> copies.unreadableBackups().findFirst().map(BackupSelection::mayBeNewest));
    if (ends.size() == 1 && unknown.isEmpty()) {
      ListedBackup end = ends.get(0);
      List<Long> ancestors =
          end.label().lineage().links().stream().map(Lineage.Link::predecessor).toList();
      return files
          .verify(end.path())
          .withRanking(
              new BackupOffer.RankingInfo(request, false, false, end.takenMillis(), ancestors, ""));
    }
    BackupOffer lacking =
        unknown.isPresent()
            ? BackupOffer.notReady(State.UNUSABLE, unknown.get())
            : ends.isEmpty()
                ? BackupOffer.notReady(State.MISSING, request.path() + " has no scheduled backup")
                : BackupOffer.notReady(State.UNUSABLE, choices(ends));
    return lacking.withRanking(BackupOffer.RankingInfo.of(request, false));
  }

  private static String mayBeNewest(ListedBackup unreadable) {
    return unreadable.failure()
        + "; it may be the newest backup, so make it readable, or move it out of the directory to"
        + " give up its writes";
  }

  private String choices(List<ListedBackup> ends) {
    return Text.format(
        "%s has %d histories that do not follow from one another; name the file to restore, the latest first: %s",
        request.path(),
        ends.size(),
        ends.stream()
            .limit(LISTED_MAX)
            .map(
                end ->
                    Text.format(
                        "%s (%s)", request.suggestedSetting(end.path(), clockMillis), end.origin()))
            .collect(Collectors.joining("; ")));
  }

  private BackupOffer ofFile() {
    BackupOffer found = files.verify(request.path());
    if (!found.isReady()) {
      boolean isFile = found.state() != State.MISSING || request.path().endsWith(".db");
      return found.withRanking(BackupOffer.RankingInfo.of(request, isFile));
    }
    if (!ownBackups.failure().isEmpty() && !request.isAlways()) {
      return BackupOffer.withheld(
          request,
          true,
          ownBackups.failure()
              + "; backup-dir may have newer backups than the file in restore-from, so make it"
              + " readable, or set another backup-dir if it is lost");
    }
    DataCopies own = DataCopies.ofBackups(token, ownBackups);
    List<ListedBackup> readable = own.readableBackups().toList();
    // Only a lineage can show whether this request has created a later cluster.
    Optional<ListedBackup> unchecked =
        own.unreadableBackups()
            .filter(it -> it.clusterId() != found.clusterId() && it.revision() > found.revision())
            .filter(it -> readable.stream().noneMatch(other -> other.clusterId() == it.clusterId()))
            .findFirst();
    if (unchecked.isPresent() && !request.isAlways()) {
      return BackupOffer.withheld(request, true, mayBeNewest(unchecked.get()));
    }
    Optional<ListedBackup> newer = readable.stream().filter(it -> stemsFrom(it, found)).findFirst();
    if (newer.isPresent() && !request.isAlways()) {
      return BackupOffer.withheld(
          request,
          true,
          Text.format(
              "%s has been restored by this restore-from value before, and newer backups have"
                  + " followed; to restore the newest backup, set %s (%s); to discard the newer"
                  + " writes, set %s",
              request.path(),
              request.suggestedSetting(newer.get().path(), clockMillis),
              newer.get().origin(),
              request.suggestedSetting(request.path(), clockMillis)));
    }
    long takenMillis = files.takenMillis(request.path());
    Optional<ListedBackup> later =
        newer.or(() -> ownBackups.newest().filter(it -> it.takenMillis() > takenMillis));
    return found.withRanking(
        new BackupOffer.RankingInfo(request, true, false, takenMillis, List.of(), caution(later)));
  }

  private boolean stemsFrom(ListedBackup backup, BackupOffer file) {
    return backup.label().lineage().links().stream()
        .anyMatch(
            link ->
                link.wasRequestedBy(request)
                    && link.predecessor() == file.clusterId()
                    && link.revision() == file.revision());
  }

  private String caution(Optional<ListedBackup> newer) {
    if (newer.isPresent()) {
      return Text.format(
          "restore-from=%s ignores newer backups; the newest is %s (%s)",
          request, newer.get().path(), newer.get().origin());
    }
    return ownBackups.failure().isEmpty()
        ? ""
        : "restore-from proceeds without checking for newer backups: " + ownBackups.failure();
  }
}
