package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/**
 * The periods of a {@link Job}. They are counted in the local time of a zone, from midnight on
 * Monday, 5 January 1970. So a period of one hour starts on the hour, one of a day at midnight, and
 * one of seven days on Monday. All clients of a job should use the same period and zone.
 */
@DataObject
public class JobOptions {
  private static final String UTC = "UTC";

  private long periodMillis;
  private String zone = UTC;
  private long ttlSeconds = LockOptions.TTL_SECONDS;

  /** Creates options without a period, in UTC and with a TTL of 10 s. */
  public JobOptions() {}

  /** Creates a copy of {@code other}. */
  public JobOptions(JobOptions other) {
    periodMillis = other.periodMillis;
    zone = other.zone;
    ttlSeconds = other.ttlSeconds;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public JobOptions(JsonObject json) {
    periodMillis = json.getLong("periodMillis", 0L);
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
    return JsonObject.of("periodMillis", periodMillis, "zone", zone, "ttlSeconds", ttlSeconds);
  }
}
