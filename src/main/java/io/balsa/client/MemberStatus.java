package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;

/** What a member reports about itself. Ids are in lower-case hexadecimal. Immutable. */
public final class MemberStatus {
  private final JsonObject json;

  /** Reads what {@link #toJson} wrote. */
  public MemberStatus(JsonObject json) {
    this.json = json.copy();
  }

  /** The member's id. */
  public String id() {
    return json.getJsonObject("self").getString("id");
  }

  /** The member's name. */
  public String name() {
    return json.getJsonObject("self").getString("name");
  }

  /** The leader's id; null if the member knows no leader. */
  public String leaderId() {
    JsonObject leader = json.getJsonObject("leader");
    return leader == null ? null : leader.getString("id");
  }

  /** The member's Raft term. */
  public long term() {
    return json.getLong("term");
  }

  /** The index of the last log entry that the member has applied. */
  public long appliedIndex() {
    return json.getLong("appliedIndex");
  }

  /** The revision of the member's store. */
  public long revision() {
    return json.getLong("revision");
  }

  /** The member's release of Balsa, such as {@code 0.2.0}. */
  public String version() {
    return json.getString("version");
  }

  /** Problems that need an operator, for people. The member may still serve. */
  public List<String> warnings() {
    return JsonBytes.list(json, "warnings", warning -> warning.getString("detail"));
  }

  /** The whole document of {@code GET /v1/status}, with sizes, hashes and peer connections. */
  public JsonObject toJson() {
    return json.copy();
  }

  @Override
  public String toString() {
    return json.encode();
  }
}
