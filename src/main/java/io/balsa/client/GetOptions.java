package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** The options of a read, which by default is linearizable and at the current revision. */
@DataObject
public class GetOptions {
  private Consistency consistency = Consistency.LINEARIZABLE;
  private long revision;

  /** Creates the default options. */
  public GetOptions() {}

  /** Creates a copy of {@code other}. */
  public GetOptions(GetOptions other) {
    consistency = other.consistency;
    revision = other.revision;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public GetOptions(JsonObject json) {
    consistency = JsonFields.consistency(json);
    revision = json.getLong("revision", 0L);
  }

  /** Returns the consistency level. */
  public Consistency getConsistency() {
    return consistency;
  }

  /** Sets the consistency level. */
  public GetOptions setConsistency(Consistency consistency) {
    this.consistency = consistency;
    return this;
  }

  /** Returns the revision to read at; 0 for the current one. */
  public long getRevision() {
    return revision;
  }

  /** Sets the revision to read at; 0 for the current one. */
  public GetOptions setRevision(long revision) {
    this.revision = revision;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    JsonFields.putConsistency(json, consistency);
    if (revision != 0) {
      json.put("revision", revision);
    }
    return json;
  }
}
