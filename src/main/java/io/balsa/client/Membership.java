package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster. Ids are in lower-case hexadecimal.
 *
 * @param leaderId null if the member that answered knows no leader
 * @param changedId the member that a change was about; else null
 */
public record Membership(
    String clusterId, String leaderId, List<MemberInfo> members, String changedId) {
  /** Copies the list. */
  public Membership {
    members = List.copyOf(members);
  }

  /** Reads what {@link #toJson} wrote. */
  public Membership(JsonObject json) {
    this(
        json.getString("clusterId"),
        json.getString("leader"),
        JsonBytes.list(json, "members", MemberInfo::new),
        json.getString("changed"));
  }

  /** The member with this name or id. */
  public Optional<MemberInfo> find(String member) {
    return members.stream()
        .filter(each -> member.equals(each.name()) || member.equals(each.id()))
        .findFirst();
  }

  /** The response over HTTP. */
  public JsonObject toJson() {
    JsonObject json =
        new JsonObject()
            .put("clusterId", clusterId)
            .put("leader", leaderId)
            .put("members", JsonBytes.array(members, MemberInfo::toJson));
    return changedId == null ? json : json.put("changed", changedId);
  }
}
