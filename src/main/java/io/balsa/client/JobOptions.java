package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.core.json.JsonObject;
import java.time.LocalDateTime;
import java.util.function.UnaryOperator;

/**
 * The periods and limits of a {@link Job}. Set one of a period's length, a time of day and a
 * calendar. All clients of a job should use the same options.
 *
 * <p>Periods of one length are counted in the local time of a zone, from midnight on Monday, 5
 * January 1970. So a period of one hour starts on the hour, one of a day at midnight, and one of
 * seven days on Monday.
 */
@DataObject
public class JobOptions {
  private static final String UTC = "UTC";

  private long periodMillis;
  private String timeOfDay;
  private UnaryOperator<LocalDateTime> calendar;
  private int maxAttempts;
  private long timeoutMillis;
  private String zone = UTC;
  private long ttlSeconds = LockOptions.TTL_SECONDS;

  /** Creates options without a period, in UTC and with a TTL of 10 s. */
  public JobOptions() {}

  /** Creates a copy of {@code other}. */
  public JobOptions(JobOptions other) {
    periodMillis = other.periodMillis;
    timeOfDay = other.timeOfDay;
    calendar = other.calendar;
    maxAttempts = other.maxAttempts;
    timeoutMillis = other.timeoutMillis;
    zone = other.zone;
    ttlSeconds = other.ttlSeconds;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public JobOptions(JsonObject json) {
    periodMillis = json.getLong("periodMillis", 0L);
    timeOfDay = json.getString("timeOfDay");
    maxAttempts = json.getInteger("maxAttempts", 0);
    timeoutMillis = json.getLong("timeoutMillis", 0L);
    zone = json.getString("zone", UTC);
    ttlSeconds = json.getLong("ttlSeconds", LockOptions.TTL_SECONDS);
  }

  /** Returns the length of a period. */
  public long getPeriodMillis() {
    return periodMillis;
  }

  /** Sets the length of a period, from 1 ms to 366 days. */
  public JobOptions setPeriodMillis(long periodMillis) {
    this.periodMillis = periodMillis;
    return this;
  }

  /** Returns the time of day; null for none. */
  public String getTimeOfDay() {
    return timeOfDay;
  }

  /** Sets a {@linkplain #setCalendar calendar} with one time a day, such as {@code 03:00}. */
  public JobOptions setTimeOfDay(String timeOfDay) {
    this.timeOfDay = timeOfDay;
    return this;
  }

  /** Returns the calendar; null for none. */
  @GenIgnore
  public UnaryOperator<LocalDateTime> getCalendar() {
    return calendar;
  }

  /**
   * Sets a function from a local time to the first scheduled time after it, or to null if there is
   * none. It runs on the client's event loop, must depend on its argument alone, and is not part of
   * the JSON form.
   *
   * <p>Each scheduled time starts a period. A new job waits for its first time, and after an outage
   * only the latest time runs. A time that daylight saving skips comes when the clocks change. One
   * that it repeats comes once, unless the calendar has a time in every hour of that day.
   */
  @GenIgnore
  public JobOptions setCalendar(UnaryOperator<LocalDateTime> calendar) {
    this.calendar = calendar;
    return this;
  }

  /** Returns the limit on the attempts in a period; 0 for none. */
  public int getMaxAttempts() {
    return maxAttempts;
  }

  /**
   * Limits the attempts of all clients in one period. A run that fails, crashes, loses its lock or
   * times out counts; one that a shutdown cancels does not. All routines then wait after a failure,
   * for a time that doubles from 1 to 32 s.
   */
  public JobOptions setMaxAttempts(int maxAttempts) {
    this.maxAttempts = maxAttempts;
    return this;
  }

  /** Returns the limit on the length of a run; 0 for none. */
  public long getTimeoutMillis() {
    return timeoutMillis;
  }

  /**
   * Limits the length of a run, which is then {@linkplain Scope#cancelled cancelled}. It keeps the
   * lock until it has ended.
   */
  public JobOptions setTimeoutMillis(long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
    return this;
  }

  /** Returns the ID of the time zone. */
  public String getZone() {
    return zone;
  }

  /** Sets the ID of the time zone, such as {@code Europe/Madrid}. */
  public JobOptions setZone(String zone) {
    this.zone = zone;
    return this;
  }

  /** Returns the TTL of the job's lock. */
  public long getTtlSeconds() {
    return ttlSeconds;
  }

  /**
   * Sets the TTL of the job's lock, as {@link LockOptions#setTtlSeconds}. A run may take longer.
   */
  public JobOptions setTtlSeconds(long ttlSeconds) {
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    JsonObject json =
        JsonObject.of("periodMillis", periodMillis, "zone", zone, "ttlSeconds", ttlSeconds);
    if (timeOfDay != null) {
      json.put("timeOfDay", timeOfDay);
    }
    if (maxAttempts != 0) {
      json.put("maxAttempts", maxAttempts);
    }
    if (timeoutMillis != 0) {
      json.put("timeoutMillis", timeoutMillis);
    }
    return json;
  }
}
