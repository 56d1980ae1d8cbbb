package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** The options of a lock or a campaign. By default, the TTL is 10 s and the wait is unlimited. */
@DataObject
public class LockOptions {
  /** The default TTL, in seconds. */
  public static final long TTL_SECONDS = 10;

  private long ttlSeconds = TTL_SECONDS;
  private long waitMillis;
  private String holder;

  /** Creates the default options. */
  public LockOptions() {}

  /** Creates a copy of {@code other}. */
  public LockOptions(LockOptions other) {
    ttlSeconds = other.ttlSeconds;
    waitMillis = other.waitMillis;
    holder = other.holder;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public LockOptions(JsonObject json) {
    ttlSeconds = json.getLong("ttlSeconds", TTL_SECONDS);
    waitMillis = json.getLong("waitMillis", 0L);
    holder = json.getString("holder");
  }

  /** Returns the TTL: how long the lock outlives an unresponsive holder. */
  public long getTtlSeconds() {
    return ttlSeconds;
  }

  /** Sets the TTL, at least 1: how long the lock outlives an unresponsive holder. */
  public LockOptions setTtlSeconds(long ttlSeconds) {
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** Returns the maximum time to wait for the lock; 0 for no limit. */
  public long getWaitMillis() {
    return waitMillis;
  }

  /**
   * Sets the maximum time to wait for the lock; 0 for no limit. When it has elapsed and another
   * holder or waiter is ahead, the request leaves the queue and is refused as {@code lock-timeout}
   * (423). It ends at most one request timeout later: as {@code timeout} if no member has
   * responded.
   */
  public LockOptions setWaitMillis(long waitMillis) {
    this.waitMillis = waitMillis;
    return this;
  }

  /** Returns the holder's description; null for the default, the host name and process ID. */
  public String getHolder() {
    return holder;
  }

  /**
   * Sets the value of the lock's key, which identifies the holder or waiter to operators; null for
   * the default, the host name and process ID, as in {@code web-1 pid 4711}. It does not affect who
   * gets the lock. An election ignores it, because its keys have the candidates' values.
   */
  public LockOptions setHolder(String holder) {
    this.holder = holder;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("ttlSeconds", ttlSeconds).put("waitMillis", waitMillis);
    return holder == null ? json : json.put("holder", holder);
  }
}
