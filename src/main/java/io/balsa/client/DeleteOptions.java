package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;

/** The options of a delete, which is unconditional by default. */
@DataObject
public class DeleteOptions {
  private Long ifModRevision;

  /** Creates the default options. */
  public DeleteOptions() {}

  /** Creates a copy of {@code other}. */
  public DeleteOptions(DeleteOptions other) {
    ifModRevision = other.ifModRevision;
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public DeleteOptions(JsonObject json) {
    ifModRevision = json.getLong("ifModRevision");
  }

  /** Returns the mod revision that the key must have; null for any. */
  public Long getIfModRevision() {
    return ifModRevision;
  }

  /** Sets the mod revision that the key must have; 0 if it must not exist, null for any. */
  public DeleteOptions setIfModRevision(Long ifModRevision) {
    this.ifModRevision = ifModRevision;
    return this;
  }

  /** Returns the JSON form, without the options that are not set. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    if (ifModRevision != null) {
      json.put("ifModRevision", ifModRevision);
    }
    return json;
  }
}
