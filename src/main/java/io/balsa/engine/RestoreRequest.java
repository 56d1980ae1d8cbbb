package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.time.LocalDate;

/**
 * Represents an operator's request to bootstrap a new cluster from a backup. It is the parsed value
 * of a setting such as {@code restore-from=/backups@2027-01-05}.
 *
 * <p>The date is the last day on which the request is valid. It keeps a forgotten setting from
 * causing another restore later. A request that has {@code always} in place of the date never
 * expires.
 *
 * <p>A separate setting, such as {@code found=2027-01-05}, permits bootstrapping ("founding") a
 * cluster until its date. A request without a date of its own inherits that date, and applies
 * whenever a bootstrap is permitted.
 *
 * @param path the path of a backup, or of a directory of scheduled backups
 * @param untilMillis the wall-clock time at which the last valid day ends; {@link #ALWAYS} if it
 *     never ends, or {@link #UNDATED} if neither setting has a date
 * @param hasOwnDate false if {@code restore-from} omits the date
 */
public record RestoreRequest(String path, long untilMillis, boolean hasOwnDate) {
  public static final long UNDATED = 0;
  public static final long ALWAYS = Long.MAX_VALUE;

  /**
   * How many days ahead the date may be. A request that is left in the configuration must expire
   * before the cluster is lost again.
   */
  public static final int DAYS_AHEAD_MAX = 7;

  private static final long DAY_MILLIS = 24 * 60 * 60 * 1_000L;

  /** Returns the UTC date of a wall-clock time. */
  public static LocalDate dayOf(long clockMillis) {
    return LocalDate.ofEpochDay(Math.floorDiv(clockMillis, DAY_MILLIS));
  }

  /** Returns the date to suggest for a first request. Today's date might expire within minutes. */
  public static LocalDate tomorrow(long clockMillis) {
    return dayOf(clockMillis).plusDays(1);
  }

  public boolean isAlways() {
    return untilMillis == ALWAYS;
  }

  /** Returns whether the request's own date permits bootstrapping at the given wall-clock time. */
  public boolean permitsBootstrap(long clockMillis) {
    return hasOwnDate && clockMillis < untilMillis;
  }

  public boolean isExpired(long clockMillis) {
    return hasOwnDate && clockMillis >= untilMillis;
  }

  /**
   * Returns whether the two requests have the same date and file name. The rest of the path is
   * ignored, because instances may mount a volume at different paths.
   */
  public boolean isSame(RestoreRequest other) {
    return untilMillis == other.untilMillis && name().equals(other.name());
  }

  private String name() {
    return path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1);
  }

  /**
   * Returns a date for a new request, which takes precedence over this request while the instances'
   * settings differ.
   */
  public LocalDate nextDate(long clockMillis) {
    LocalDate tomorrow = tomorrow(clockMillis);
    LocalDate latest = dayOf(clockMillis).plusDays(DAYS_AHEAD_MAX);
    LocalDate later = isAlways() ? tomorrow : dayOf(untilMillis);
    return later.isBefore(tomorrow) ? tomorrow : later.isAfter(latest) ? latest : later;
  }

  /** Returns a configuration line for the operator to paste, dated with {@link #nextDate}. */
  public String suggestedSetting(String otherPath, long clockMillis) {
    return "restore-from=" + otherPath + "@" + nextDate(clockMillis);
  }

  public void encode(ByteWriter writer) {
    writer.text(path).fixed64(untilMillis).bool(hasOwnDate);
  }

  public static RestoreRequest decode(ByteReader reader) throws MalformedException {
    RestoreRequest request = new RestoreRequest(reader.text(), reader.fixed64(), reader.bool());
    if (request.untilMillis < 0) {
      throw new MalformedException("restore request: the date is out of range");
    }
    return request;
  }

  /** Returns the request as a value of the setting {@code restore-from}. */
  @Override
  public String toString() {
    return untilMillis == UNDATED
        ? path
        : path + "@" + (isAlways() ? "always" : dayOf(untilMillis - 1));
  }
}
