package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.time.LocalDate;

/**
 * A person's decision that a new cluster begins with a backup: the setting {@code restore-from}.
 *
 * @param path of a backup, or of a directory of scheduled backups
 * @param untilMillis the end of its date, or else of that of {@code found}; {@link #UNDATED}
 *     without either, or {@link #ALWAYS}
 * @param hasOwnDate if not, it acts whenever a cluster may be founded
 */
public record RestoreRequest(String path, long untilMillis, boolean hasOwnDate) {
  public static final long UNDATED = 0;
  public static final long ALWAYS = Long.MAX_VALUE;

  /** How far ahead a date may be. One that is left in place must expire before the next loss. */
  public static final int DAYS_AHEAD_MAX = 7;

  private static final long DAY_MILLIS = 24 * 60 * 60 * 1_000L;

  /** The day of a time, in UTC. */
  public static LocalDate dayOf(long clockMillis) {
    return LocalDate.ofEpochDay(Math.floorDiv(clockMillis, DAY_MILLIS));
  }

  /** The date to suggest for a first order. Today's may end within minutes. */
  public static LocalDate tomorrow(long clockMillis) {
    return dayOf(clockMillis).plusDays(1);
  }

  public boolean isAlways() {
    return untilMillis == ALWAYS;
  }

  /** Whether its own date permits a founding at this time of day. */
  public boolean permitsBootstrap(long clockMillis) {
    return hasOwnDate && clockMillis < untilMillis;
  }

  public boolean isExpired(long clockMillis) {
    return hasOwnDate && clockMillis >= untilMillis;
  }

  /** Whether the two are one order. Instances may mount a volume at different paths. */
  public boolean isSame(RestoreRequest other) {
    return untilMillis == other.untilMillis && name().equals(other.name());
  }

  private String name() {
    return path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1);
  }

  /** A date that makes a new order, which prevails over this one while instances differ. */
  public LocalDate nextDate(long clockMillis) {
    LocalDate tomorrow = tomorrow(clockMillis);
    LocalDate latest = dayOf(clockMillis).plusDays(DAYS_AHEAD_MAX);
    LocalDate later = isAlways() ? tomorrow : dayOf(untilMillis);
    return later.isBefore(tomorrow) ? tomorrow : later.isAfter(latest) ? latest : later;
  }

  /** A line to paste, with the {@link #nextDate}. */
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

  /** A value of the setting that makes this order. */
  @Override
  public String toString() {
    return untilMillis == UNDATED
        ? path
        : path + "@" + (isAlways() ? "always" : dayOf(untilMillis - 1));
  }
}
