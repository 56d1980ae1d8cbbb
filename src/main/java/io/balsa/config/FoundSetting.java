package io.balsa.config;

import io.balsa.engine.RestoreOrder;
import io.balsa.engine.membership.ManagedSettings;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@link Flag#FOUND}, the permission to found a cluster. */
final class FoundSetting {
  // YAML parsers and templates add a time of day to a date.
  private static final Pattern YEAR_FIRST =
      Pattern.compile(
          "([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?:Z|[Tt ][0-9]{1,2}:[0-9]{2}.*)?");
  private static final DateTimeFormatter OF_JAVA_DATE =
      DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US);

  private FoundSetting() {}

  /** The end of the permission, as in {@link ManagedSettings#foundsUntilMillis}. */
  static long untilMillis(Setting found, Instant now) throws BadSettingException {
    return untilMillis(found, found.value().strip(), Flag.FOUND.key() + "=", now);
  }

  /**
   * The same for a date within a setting.
   *
   * @param lead what precedes the date in an example
   */
  static long untilMillis(Setting found, String text, String lead, Instant now)
      throws BadSettingException {
    if (text.equalsIgnoreCase("always")) {
      return ManagedSettings.FOUNDS_ALWAYS;
    }
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    String example = lead + today.plusDays(1);
    LocalDate day;
    try {
      day = date(text);
    } catch (DateTimeException e) {
      throw found.refused("must be always, or a date as year-month-day, such as " + example);
    }
    if (day.isAfter(today.plusDays(RestoreOrder.DAYS_AHEAD_MAX))) {
      throw found.refused(
          "must be at most "
              + RestoreOrder.DAYS_AHEAD_MAX
              + " days ahead, so that it cannot found a second cluster later; use "
              + example);
    }
    long endMillis = day.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
    return Math.max(ManagedSettings.FOUNDS_NEVER, endMillis);
  }

  private static LocalDate date(String text) {
    Matcher parts = YEAR_FIRST.matcher(text);
    if (parts.matches()) {
      return LocalDate.of(
          Integer.parseInt(parts.group(1)),
          Integer.parseInt(parts.group(2)),
          Integer.parseInt(parts.group(3)));
    }
    if (text.matches("[0-9]{8}")) {
      return LocalDate.parse(text, DateTimeFormatter.BASIC_ISO_DATE);
    }
    // SnakeYAML makes a date a java.util.Date at midnight UTC, which prints itself in local time.
    return LocalDate.ofInstant(ZonedDateTime.parse(text, OF_JAVA_DATE).toInstant(), ZoneOffset.UTC);
  }
}
