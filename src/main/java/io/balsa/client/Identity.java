package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A client as the cluster knows it.
 *
 * @param user null for none: as long as users are not enforced, and for a client in the process of
 *     a member
 * @param roles of the user, in their order
 * @param unrestricted whether it may do everything: with the role root, or without a user
 */
public record Identity(String user, List<String> roles, boolean unrestricted) {
  /** Copies the list. */
  public Identity {
    roles = List.copyOf(roles);
  }

  /** Reads what {@link #toJson} wrote. */
  public Identity(JsonObject json) {
    this(json.getString("user"), JsonFields.texts(json, "roles"), json.getBoolean("unrestricted"));
  }

  /** The answer over HTTP. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject();
    if (user != null) {
      json.put("user", user);
    }
    return json.put("roles", new JsonArray(roles)).put("unrestricted", unrestricted);
  }
}
