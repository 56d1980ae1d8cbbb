package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A member of a cluster.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the name; empty if the member was added through the etcd API and has not started yet
 * @param peerUrls the URLs at which the other members reach it
 * @param clientUrls the URLs at which clients reach it; empty until it has started, and if it has
 *     no client port
 * @param learner whether it replicates without voting
 */
public record MemberInfo(
    String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
  /** Creates an instance with immutable copies of the lists. */
  public MemberInfo {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public MemberInfo(JsonObject json) {
    this(
        json.getString("id"),
        json.getString("name"),
        JsonFields.texts(json, "peerUrls"),
        JsonFields.texts(json, "clientUrls"),
        json.getBoolean("learner"));
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("id", id)
        .put("name", name)
        .put("peerUrls", new JsonArray(peerUrls))
        .put("clientUrls", new JsonArray(clientUrls))
        .put("learner", learner);
  }
}
