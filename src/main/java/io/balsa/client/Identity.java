package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The identity under which the cluster serves a client.
 *
 * @param user the user name; null if authentication is disabled, and for an embedded client
 * @param roles the user's roles
 * @param unrestricted whether the client has all permissions: it has the root role, or no user
 */
public record Identity(String user, List<String> roles, boolean unrestricted) {
  /** Creates an instance with an immutable copy of the list. */
  public Identity {
    roles = List.copyOf(roles);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Identity(JsonObject json) {
    this(json.getString("user"), JsonFields.texts(json, "roles"), json.getBoolean("unrestricted"));
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    if (user != null) {
      json.put("user", user);
    }
    return json.put("roles", new JsonArray(roles)).put("unrestricted", unrestricted);
  }
}
