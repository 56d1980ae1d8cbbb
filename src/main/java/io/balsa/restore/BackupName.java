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
 * The file name of a scheduled backup. A file gets it only after it has been verified.
 *
 * @param taken by its writer's clock, in whole seconds
 */
public record BackupName(long clusterId, Instant taken, long revision) {
  /** A backup is pinned while a file has its name with this ending. */
  public static final String PIN = ".keep";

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

  /** Empty for the name of any other file. */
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
          .filter(name -> name.fileName().equals(fileName)); // Not 30 February, nor r007.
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
