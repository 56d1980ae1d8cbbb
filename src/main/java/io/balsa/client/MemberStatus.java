package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;

/** The status that a member reports about itself. IDs are in lower-case hexadecimal. Immutable. */
public final class MemberStatus {
  private final JsonObject json;

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public MemberStatus(JsonObject json) {
    this.json = json.copy();
  }

  /** Returns the member's ID. */
  public String id() {
    return json.getJsonObject("self").getString("id");
  }

  /** Returns the member's name. */
  public String name() {
    return json.getJsonObject("self").getString("name");
  }

  /** Returns the leader's ID; null if the member has no leader. */
  public String leaderId() {
    JsonObject leader = json.getJsonObject("leader");
    return leader == null ? null : leader.getString("id");
  }

  /** Returns the member's Raft term. */
  public long term() {
    return json.getLong("term");
  }

  /** Returns the index of the last log entry that the member has applied. */
  public long appliedIndex() {
    return json.getLong("appliedIndex");
  }

  /** Returns the revision of the member's store. */
  public long revision() {
    return json.getLong("revision");
  }

  /** Returns the member's Balsa version, such as {@code 0.2.0}. */
  public String version() {
    return json.getString("version");
  }

  /** Returns descriptions of problems that need an operator. The member may still be serving. */
  public List<String> warnings() {
    return JsonBytes.list(json, "warnings", warning -> warning.getString("detail"));
  }

  /**
   * Returns the full response of {@code GET /v1/status}, including sizes, hashes, peer connections,
   * and the machines' command and timer counts.
   */
  public JsonObject toJson() {
    return json.copy();
  }

  @Override
  public String toString() {
    return json.encode();
  }
}
