package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** How a lock or an office is taken: by default with a time to live of 10 s, waiting for ever. */
@DataObject
public class LockOptions {
  /** Time to live where nothing else is said, in seconds. */
  public static final long TTL_SECONDS = 10;

  private long ttlSeconds = TTL_SECONDS;
  private long waitMillis;
  private String holder;

  /** The defaults. */
  public LockOptions() {}

  /** A copy. */
  public LockOptions(LockOptions other) {
    ttlSeconds = other.ttlSeconds;
    waitMillis = other.waitMillis;
    holder = other.holder;
  }

  /** Reads what {@link #toJson} wrote. */
  public LockOptions(JsonObject json) {
    ttlSeconds = json.getLong("ttlSeconds", TTL_SECONDS);
    waitMillis = json.getLong("waitMillis", 0L);
    holder = json.getString("holder");
  }

  /** How long the lock outlives a holder that stops responding, in seconds. */
  public long getTtlSeconds() {
    return ttlSeconds;
  }

  /** How long the lock outlives a holder that stops responding, 1 or more seconds. */
  public LockOptions setTtlSeconds(long ttlSeconds) {
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** How long to wait for it at most, 0 for ever. */
  public long getWaitMillis() {
    return waitMillis;
  }

  /**
   * How long to wait for it at most, 0 for ever; then it is refused as {@code lock-timeout}, status
   * 423, and the place in the queue is given up.
   */
  public LockOptions setWaitMillis(long waitMillis) {
    this.waitMillis = waitMillis;
    return this;
  }

  /** The value of the lock's key; null for the host and the id of this process. */
  public String getHolder() {
    return holder;
  }

  /**
   * The value of the lock's key, which tells people who holds the lock or waits for it. By default,
   * and for null, the host and the id of this process: {@code web-1 pid 4711}. It has no effect on
   * who gets the lock. An election ignores it: its keys have the candidates' values.
   */
  public LockOptions setHolder(String holder) {
    this.holder = holder;
    return this;
  }

  /** All fields that are set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("ttlSeconds", ttlSeconds).put("waitMillis", waitMillis);
    return holder == null ? json : json.put("holder", holder);
  }
}
