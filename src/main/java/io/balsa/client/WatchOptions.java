package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/** The options of a watch or mirror. By default, it covers all keys and starts now. */
@DataObject
public class WatchOptions {
  private Buffer key;
  private Buffer prefix;
  private Buffer suffix;
  private long from;
  private boolean previous;
  private long outageMillis;

  /** Creates the default options. */
  public WatchOptions() {}

  /** Creates a copy of {@code other}. */
  public WatchOptions(WatchOptions other) {
    key = other.key;
    prefix = other.prefix;
    suffix = other.suffix;
    from = other.from;
    previous = other.previous;
    outageMillis = other.outageMillis;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public WatchOptions(JsonObject json) {
    key = JsonBytes.find(json, "key").orElse(null);
    prefix = JsonBytes.find(json, "prefix").orElse(null);
    suffix = JsonBytes.find(json, "suffix").orElse(null);
    from = json.getLong("from", 0L);
    previous = json.getBoolean("previous", false);
    outageMillis = json.getLong("outageMillis", 0L);
  }

  /** Returns options that watch a single key, starting now. */
  public static WatchOptions ofKey(String key) {
    return new WatchOptions().setKey(Buffer.buffer(key));
  }

  /** Returns options that watch the keys with a prefix, starting now. */
  public static WatchOptions ofPrefix(String prefix) {
    return new WatchOptions().setPrefix(Buffer.buffer(prefix));
  }

  /** Returns the single key to watch; null if it is not set. */
  public Buffer getKey() {
    return key;
  }

  /** Sets the single key to watch; null for none. Cannot be combined with a prefix. */
  public WatchOptions setKey(Buffer key) {
    this.key = key;
    return this;
  }

  /** Returns the prefix to watch; null if it is not set. */
  public Buffer getPrefix() {
    return prefix;
  }

  /** Sets the prefix to watch; null for none. Cannot be combined with a key. */
  public WatchOptions setPrefix(Buffer prefix) {
    this.prefix = prefix;
    return this;
  }

  /** Returns the suffix that the watched keys must have; null if it is not set. */
  public Buffer getSuffix() {
    return suffix;
  }

  /**
   * Restricts a watch to the keys that end with a suffix; null for no restriction. The member
   * filters the changes, so other keys cause no traffic. The user still needs permission to read
   * the whole prefix. A suffix cannot be combined with a key, and a mirror refuses it.
   */
  public WatchOptions setSuffix(Buffer suffix) {
    this.suffix = suffix;
    return this;
  }

  /** Returns the start revision; 0 to start now. */
  public long getFrom() {
    return from;
  }

  /**
   * Sets the start revision, inclusive; 0 to start now. It must not be compacted, and must be at
   * most the cluster's current revision plus one.
   */
  public WatchOptions setFrom(long from) {
    this.from = from;
    return this;
  }

  /** Returns whether each change includes the previous item. */
  public boolean isPrevious() {
    return previous;
  }

  /** Sets whether each change includes the previous item. */
  public WatchOptions setPrevious(boolean previous) {
    this.previous = previous;
    return this;
  }

  /** Returns the maximum outage that the stream tolerates; 0 for no limit. */
  public long getOutageMillis() {
    return outageMillis;
  }

  /**
   * Sets how long the stream may be without a member that serves it, before it fails with status
   * 503. With the default, 0, the stream keeps trying for as long as its client is open.
   */
  public WatchOptions setOutageMillis(long outageMillis) {
    this.outageMillis = outageMillis;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    if (key != null) {
      JsonBytes.put(json, "key", key);
    }
    if (prefix != null) {
      JsonBytes.put(json, "prefix", prefix);
    }
    if (suffix != null) {
      JsonBytes.put(json, "suffix", suffix);
    }
    if (from != 0) {
      json.put("from", from);
    }
    if (previous) {
      json.put("previous", true);
    }
    if (outageMillis != 0) {
      json.put("outageMillis", outageMillis);
    }
    return json;
  }
}
