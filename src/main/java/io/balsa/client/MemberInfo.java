package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A member of a cluster.
 *
 * @param id in lower-case hexadecimal
 * @param name empty for one that was added through etcd's API and has not started yet
 * @param peerUrls by which the other members reach it
 * @param clientUrls empty until it has started
 * @param learner whether it replicates without voting
 */
public record MemberInfo(
    String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  /** Copies the lists. */
  public MemberInfo {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Reads what {@link #toJson} wrote. */
  public MemberInfo(JsonObject json) {
    this(
        json.getString("id"),
        json.getString("name"),
        JsonFields.texts(json, "peerUrls"),
        JsonFields.texts(json, "clientUrls"),
        json.getBoolean("learner"));
  }

  /** The member over HTTP. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("id", id)
        .put("name", name)
        .put("peerUrls", new JsonArray(peerUrls))
        .put("clientUrls", new JsonArray(clientUrls))
        .put("learner", learner);
  }
}
