package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.core.json.JsonObject;
import java.time.LocalDateTime;
import java.util.function.UnaryOperator;

/**
 * Configures when a {@link Job} runs, and limits its attempts and their duration. Choose exactly
 * one kind of schedule: a fixed period length, a time of day, or a calendar function. All clients
 * of a job should use the same options.
 *
 * <p>Fixed-length periods are counted in the local time of the configured zone, from midnight on
 * Monday, 5 January 1970. Hourly periods therefore start on the hour, daily periods at midnight,
 * and weekly periods on Monday.
 */
@DataObject
public class JobOptions {
  private static final String UTC = "UTC";

  private long periodMillis;
  private String timeOfDay;
  private UnaryOperator<LocalDateTime> calendar;
  private int maxAttempts;
  private long timeoutMillis;
  private long startWithinMillis;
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
    startWithinMillis = other.startWithinMillis;
    zone = other.zone;
    ttlSeconds = other.ttlSeconds;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public JobOptions(JsonObject json) {
    periodMillis = json.getLong("periodMillis", 0L);
    timeOfDay = json.getString("timeOfDay");
    maxAttempts = json.getInteger("maxAttempts", 0);
    timeoutMillis = json.getLong("timeoutMillis", 0L);
    startWithinMillis = json.getLong("startWithinMillis", 0L);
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
   * Sets a function that maps a local time to the next scheduled time, or to null if there is none.
   * The function runs on the client's event loop, must depend on its argument alone, and is not
   * part of the JSON form.
   *
   * <p>Each scheduled time starts a period. A new job waits for its first scheduled time. After an
   * outage, the job runs only for the latest time that has passed.
   *
   * <p>If daylight saving skips a scheduled time, the job runs when the clocks change. If daylight
   * saving repeats a time, the job runs only once, unless the calendar has a time in every hour of
   * that day.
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
   * Limits the attempts per period, counted across all clients. A run counts if it fails, crashes,
   * loses its lock or times out, but not if a shutdown cancels it. With a limit, all clients that
   * schedule the job wait after a failure, for a time that doubles from 1 to 32 s.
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
   * Limits the duration of a run. A run that exceeds the limit is {@linkplain Scope#cancelled
   * cancelled}, but keeps the lock until it has ended.
   */
  public JobOptions setTimeoutMillis(long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
    return this;
  }

  /** Returns the limit on how late a run may start; 0 for none. */
  public long getStartWithinMillis() {
    return startWithinMillis;
  }

  /**
   * Limits how late a run may start, counted from the start of its period. The limit must be at
   * least 1 s, and also applies to retries. If no run has succeeded or is in progress by then, the
   * period counts as missed. By default, a run may start until its period ends.
   *
   * <p>A run that you request with {@link Job#runNow} starts however late it is, and the limit for
   * its retries counts from the request.
   */
  public JobOptions setStartWithinMillis(long startWithinMillis) {
    this.startWithinMillis = startWithinMillis;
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
   * Sets the TTL of the job's lock; see {@link LockOptions#setTtlSeconds}. A run may take longer
   * than the TTL.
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
    if (startWithinMillis != 0) {
      json.put("startWithinMillis", startWithinMillis);
    }
    return json;
  }
}
