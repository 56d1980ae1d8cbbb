package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster. IDs are in lower-case hexadecimal.
 *
 * @param leaderId the leader's ID; null if the responding member has no leader
 * @param changedId the ID of the member that a change affected; null if this is not the result of a
 *     change
 */
public record Membership(
    String clusterId, String leaderId, List<MemberInfo> members, String changedId) {
  /** Creates an instance with an immutable copy of the list. */
  public Membership {
    members = List.copyOf(members);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Membership(JsonObject json) {
    this(
        json.getString("clusterId"),
        json.getString("leader"),
        JsonBytes.list(json, "members", MemberInfo::new),
        json.getString("changed"));
  }

  /** Returns the member with this name or ID; empty if there is none. */
  public Optional<MemberInfo> find(String member) {
    return members.stream()
        .filter(each -> member.equals(each.name()) || member.equals(each.id()))
        .findFirst();
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    JsonObject json =
        new JsonObject()
            .put("clusterId", clusterId)
            .put("leader", leaderId)
            .put("members", JsonBytes.array(members, MemberInfo::toJson));
    return changedId == null ? json : json.put("changed", changedId);
  }
}
