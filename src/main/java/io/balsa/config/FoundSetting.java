package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.RestoreRequest;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the setting {@code found} ({@link Flag#FOUND}, as in "to found a cluster"), which permits
 * an instance to bootstrap a new cluster.
 *
 * <p>A permission that is left in the configuration could create a second cluster later. The value
 * is therefore the last day on which bootstrapping is allowed, such as {@code 2027-01-05}. The
 * value {@code always} never expires. Nor does {@code local}, which is for trials on one machine:
 * it is refused with any peer URL but loopback, so it cannot be copied to production by mistake.
 */
final class FoundSetting {
  private static final String EXAMPLE_PREFIX = Flag.FOUND.key() + "=";
  // YAML parsers and templates add a time of day to a date.
  private static final Pattern YEAR_FIRST =
      Pattern.compile(
          "([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?:Z|[Tt ][0-9]{1,2}:[0-9]{2}.*)?");
  private static final DateTimeFormatter OF_JAVA_DATE =
      DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US);

  private FoundSetting() {}

  /**
   * Returns when the permission expires, as in {@link ManagedSettings#bootstrapUntilMillis}.
   *
   * @param peers the member's advertised peer URLs, and its seeds
   */
  static long untilMillis(Setting found, List<Endpoint> peers, Instant now)
      throws BadSettingException {
    String text = found.value().strip();
    if (!text.equalsIgnoreCase("local")) {
      return untilMillis(found, text, EXAMPLE_PREFIX, now);
    }
    for (Endpoint peer : peers) {
      if (!Endpoint.isLoopback(peer.host())) {
        throw found.refused(
            Text.format(
                "is only for trials on loopback, not for %s; set the last day on which a new cluster may start, such as %s",
                peer, example(EXAMPLE_PREFIX, now)));
      }
    }
    return ManagedSettings.BOOTSTRAP_ALWAYS;
  }

  /** Returns a message for {@link SettingsReview#mistakes} if the date is too far ahead. */
  static Optional<String> mistake(Setting found, Instant now) {
    return tooFarAhead(found.value().strip(), EXAMPLE_PREFIX, now).map(found::remark);
  }

  /**
   * Returns the expiry time for a date that may be only a part of the setting's value.
   *
   * @param prefix the text before the date in the error message's example
   */
  static long untilMillis(Setting found, String text, String prefix, Instant now)
      throws BadSettingException {
    if (text.equalsIgnoreCase("always")) {
      return ManagedSettings.BOOTSTRAP_ALWAYS;
    }
    LocalDate day = day(text).orElseThrow(() -> found.refused(formatRule(prefix, now)));
    long endMillis = day.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
    return Math.max(ManagedSettings.BOOTSTRAP_NEVER, endMillis);
  }

  /** Returns whether the text is {@code always} or a date. */
  static boolean isValid(String text) {
    return text.equalsIgnoreCase("always") || day(text).isPresent();
  }

  static String formatRule(String prefix, Instant now) {
    return "must be always, or a date as year-month-day, such as " + example(prefix, now);
  }

  /** Returns a message if the date is too far ahead. The cause may also be a wrong clock. */
  static Optional<String> tooFarAhead(String text, String prefix, Instant now) {
    LocalDate today = RestoreRequest.dayOf(now.toEpochMilli());
    return day(text)
        .filter(day -> day.isAfter(today.plusDays(RestoreRequest.DAYS_AHEAD_MAX)))
        .map(
            day ->
                Text.format(
                    "must be at most %d days ahead, so that it cannot bootstrap a second"
                        + " cluster later, but the clock said %s at the start;"
                        + " correct the clock, or else use %s",
                    RestoreRequest.DAYS_AHEAD_MAX, today, example(prefix, now)));
  }

  private static String example(String prefix, Instant now) {
    return prefix + RestoreRequest.tomorrow(now.toEpochMilli());
  }

  private static Optional<LocalDate> day(String text) {
    try {
      return Optional.of(date(text));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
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
    // SnakeYAML parses a date as a java.util.Date at midnight UTC, whose toString uses local time.
    return LocalDate.ofInstant(ZonedDateTime.parse(text, OF_JAVA_DATE).toInstant(), ZoneOffset.UTC);
  }
}
