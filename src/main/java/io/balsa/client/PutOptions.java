package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** The options of a put, which by default is unconditional and has no lease. */
@DataObject
public class PutOptions {
  private String leaseId;
  private Long ttlSeconds;
  private Long ifModRevision;
  private Boolean ifExists;

  /** Creates the default options. */
  public PutOptions() {}

  /** Creates a copy of {@code other}. */
  public PutOptions(PutOptions other) {
    leaseId = other.leaseId;
    ttlSeconds = other.ttlSeconds;
    ifModRevision = other.ifModRevision;
    ifExists = other.ifExists;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public PutOptions(JsonObject json) {
    leaseId = json.getString("lease");
    ttlSeconds = json.getLong("ttlSeconds");
    ifModRevision = json.getLong("ifModRevision");
    ifExists = json.getBoolean("ifExists");
  }

  /** Returns the ID of the lease to attach the key to; null for none. */
  public String getLeaseId() {
    return leaseId;
  }

  /**
   * Sets the ID of the lease to attach the key to; null for none. The key is deleted when the lease
   * expires or is revoked.
   */
  public PutOptions setLeaseId(String leaseId) {
    this.leaseId = leaseId;
    return this;
  }

  /** Returns the time after which the key is deleted; null if the key does not expire. */
  public Long getTtlSeconds() {
    return ttlSeconds;
  }

  /**
   * Lets the key expire; null for no expiry. The cluster deletes the key after this time, and about
   * two seconds later at most, even if the client is closed meanwhile. Another put of the key
   * replaces the expiry. The put is refused as {@code invalid} if the time is less than 1, or if it
   * also has a lease.
   */
  public PutOptions setTtlSeconds(Long ttlSeconds) {
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** Returns the mod revision that the key must have; null for any. */
  public Long getIfModRevision() {
    return ifModRevision;
  }

  /**
   * Sets the mod revision that the key must have (compare-and-swap); 0 if it must not exist, null
   * for any.
   */
  public PutOptions setIfModRevision(Long ifModRevision) {
    this.ifModRevision = ifModRevision;
    return this;
  }

  /** Returns whether the key must exist (true) or must not exist (false); null for either. */
  public Boolean getIfExists() {
    return ifExists;
  }

  /** Sets whether the key must exist (true) or must not exist (false); null for either. */
  public PutOptions setIfExists(Boolean ifExists) {
    this.ifExists = ifExists;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    if (leaseId != null) {
      json.put("lease", leaseId);
    }
    if (ttlSeconds != null) {
      json.put("ttlSeconds", ttlSeconds);
    }
    if (ifModRevision != null) {
      json.put("ifModRevision", ifModRevision);
    }
    if (ifExists != null) {
      json.put("ifExists", ifExists);
    }
    return json;
  }
}
