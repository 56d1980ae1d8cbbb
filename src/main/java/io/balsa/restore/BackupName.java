package io.balsa.restore;

import io.balsa.data.Text;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats and parses the file name of an automatic backup, which contains the cluster ID, the time
 * and the revision. A file gets such a name only after it has been verified.
 *
 * @param taken when the backup was taken, by its writer's clock and in whole seconds
 */
public record BackupName(long clusterId, Instant taken, long revision) {
  /**
   * The suffix of the marker file that pins a backup, which protects it from automatic deletion.
   */
  public static final String PIN = ".keep";

  /**
   * The suffix of the marker file that says why a backup is pinned: its cluster was rolled back,
   * and has continued without the backup's latest writes.
   */
  public static final String ABANDONED_MARK = ".abandoned";

  /** The suffix of the marker file that identifies a backup as a shutdown backup. */
  public static final String SHUTDOWN_MARK = ".last";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern FORM =
      Pattern.compile("balsa-([0-9a-f]{16})-([0-9]{8}T[0-9]{6}Z)-r([0-9]{1,18})\\.db");

  /** Orders the backups of one cluster. Revisions count first, because clocks may be wrong. */
  public static final Comparator<BackupName> OLDEST_FIRST =
      Comparator.comparingLong(BackupName::revision).thenComparing(BackupName::taken);

  public BackupName {
    taken = taken.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns empty if the file name is not that of a backup. */
  public static Optional<BackupName> parse(String fileName) {
    Matcher parts = FORM.matcher(fileName);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
              new BackupName(
                  Long.parseUnsignedLong(parts.group(1), 16),
                  TIME.parse(parts.group(2), Instant::from),
                  Long.parseLong(parts.group(3))))
          .filter(name -> name.fileName().equals(fileName)); // Rejects 30 February and r007.
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Returns the backups of all clusters among these file names, {@link #OLDEST_FIRST}. */
  public static List<BackupName> parseAll(Collection<String> fileNames) {
    return fileNames.stream().flatMap(name -> parse(name).stream()).sorted(OLDEST_FIRST).toList();
  }

  public String fileName() {
    return Text.format("balsa-%016x-%s-r%d.db", clusterId, TIME.format(taken), revision);
  }
}
