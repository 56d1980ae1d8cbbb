package io.balsa.backup;

import io.balsa.engine.request.Reply.BackupState.Place;
import io.balsa.restore.BackupName;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds what another member reports about backups, such as the newest file that it sees in its
 * backup directory. The leader and its followers compare these reports, for example to find out
 * whether they share that directory. A report is parsed from the {@link
 * io.balsa.engine.request.Reply.BackupState} in that member's JSON status.
 */
record PeerReport(
    Optional<BackupName> last,
    Optional<BackupName> newestInDirectory,
    Place place,
    String overdue,
    long clockMillis) {
  /** Returns empty if the member has no backup directory, or does not know this cluster ID yet. */
  static Optional<PeerReport> of(JsonObject status, long clusterId) {
    JsonObject backups = status.getJsonObject("backups");
    if (backups == null || Long.parseUnsignedLong(status.getString("clusterId"), 16) != clusterId) {
      return Optional.empty();
    }
    return Optional.of(
        new PeerReport(
            name(backups.getString("last", ""), clusterId),
            name(backups.getString("newestInDirectory", ""), clusterId),
            Stream.of(Place.values())
                .filter(place -> place.label().equals(backups.getString("place")))
                .findAny()
                .orElse(Place.UNKNOWN),
            backups.getString("overdue", ""),
            status.getLong("clockMillis")));
  }

  private static Optional<BackupName> name(String fileName, long clusterId) {
    return BackupName.parse(fileName).filter(backup -> backup.clusterId() == clusterId);
  }
}
