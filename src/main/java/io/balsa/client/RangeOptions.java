package io.balsa.client;

import io.balsa.protocol.Requests;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/**
 * The options of a paginated range read. By default, it covers all keys, is linearizable and at the
 * current revision. Without a limit, a single page has 100 keys, and a scan sizes its own pages.
 */
@DataObject
public class RangeOptions {
  /** The default page size. */
  public static final int LIMIT = Requests.LIMIT;

  /** The maximum number of keys in a single page, or in a read of a transaction. */
  public static final int LIMIT_MAX = Requests.LIMIT_MAX;

  private Buffer prefix = Buffer.buffer();
  private Integer limit; // Null if it was not set.
  private String after;
  private boolean keysOnly;
  private Consistency consistency = Consistency.LINEARIZABLE;
  private long revision;

  /** Creates the default options. */
  public RangeOptions() {}

  /** Creates a copy of {@code other}. */
  public RangeOptions(RangeOptions other) {
    prefix = other.prefix;
    limit = other.limit;
    after = other.after;
    keysOnly = other.keysOnly;
    consistency = other.consistency;
    revision = other.revision;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public RangeOptions(JsonObject json) {
    prefix = JsonBytes.find(json, "prefix").orElse(Buffer.buffer());
    limit = json.getInteger("limit");
    after = json.getString("after");
    keysOnly = json.getBoolean("keysOnly", false);
    consistency = JsonFields.consistency(json);
    revision = json.getLong("revision", 0L);
  }

  /** Returns the key prefix; empty for all keys. */
  public Buffer getPrefix() {
    return prefix;
  }

  /** Sets the key prefix; empty for all keys. */
  public RangeOptions setPrefix(Buffer prefix) {
    this.prefix = prefix;
    return this;
  }

  /** Returns the maximum number of keys per page. */
  public int getLimit() {
    return limit == null ? LIMIT : limit;
  }

  /** Returns whether a limit was set. */
  public boolean hasLimit() {
    return limit != null;
  }

  /** Sets the maximum number of keys per page, 1 to {@link #LIMIT_MAX}. */
  public RangeOptions setLimit(int limit) {
    this.limit = limit;
    return this;
  }

  /** Returns the continuation token; null for the first page. */
  public String getAfter() {
    return after;
  }

  /**
   * Sets the continuation token, the previous page's {@link RangeResult#next()}; null for the first
   * page. The read continues at that page's revision.
   */
  public RangeOptions setAfter(String after) {
    this.after = after;
    return this;
  }

  /** Returns whether values are omitted. */
  public boolean isKeysOnly() {
    return keysOnly;
  }

  /** Sets whether values are omitted. */
  public RangeOptions setKeysOnly(boolean keysOnly) {
    this.keysOnly = keysOnly;
    return this;
  }

  /** Returns the consistency level. */
  public Consistency getConsistency() {
    return consistency;
  }

  /** Sets the consistency level. */
  public RangeOptions setConsistency(Consistency consistency) {
    this.consistency = consistency;
    return this;
  }

  /** Returns the revision to read at; 0 for the current one. */
  public long getRevision() {
    return revision;
  }

  /** Sets the revision to read at; 0 for the current one. */
  public RangeOptions setRevision(long revision) {
    this.revision = revision;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    JsonBytes.put(json, "prefix", prefix);
    json.put("limit", getLimit());
    if (after != null) {
      json.put("after", after);
    }
    if (keysOnly) {
      json.put("keysOnly", true);
    }
    JsonFields.putConsistency(json, consistency);
    if (revision != 0) {
      json.put("revision", revision);
    }
    return json;
  }
}
