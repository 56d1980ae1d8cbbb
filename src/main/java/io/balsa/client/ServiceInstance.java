package io.balsa.client;

import io.balsa.data.Checks;
import io.vertx.core.json.JsonObject;
import java.util.UUID;

/**
 * The address and metadata of a service instance.
 *
 * @param id unique within the service, and a valid name as defined by {@link BalsaClient}
 * @param port 1 to 65,535
 * @param metadata application data, such as a version or a zone; must not be modified
 */
public record ServiceInstance(String id, String host, int port, JsonObject metadata) {
  /**
   * Creates an instance with a copy of the metadata.
   *
   * @throws IllegalArgumentException if the ID or host is empty, or the port is out of range
   * @throws NullPointerException if the ID, host or metadata is null
   */
  public ServiceInstance {
    Checks.argument(!id.isEmpty(), "id: found none, expected a name");
    Checks.argument(!host.isEmpty(), "host: found none, expected a name or an address");
    Checks.argument(port > 0 && port < 1 << 16, "port: found %d, expected 1 to 65535", port);
    metadata = metadata.copy();
  }

  /**
   * Creates an instance with a random ID and empty metadata.
   *
   * @throws IllegalArgumentException if the host is empty, or the port is out of range
   */
  public ServiceInstance(String host, int port) {
    this(UUID.randomUUID().toString(), host, port, new JsonObject());
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public ServiceInstance(JsonObject json) {
    this(
        json.getString("id"),
        json.getString("host"),
        json.getInteger("port"),
        json.getJsonObject("metadata", new JsonObject()));
  }

  /** Returns the JSON form, which is the value of the instance's key. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("id", id)
        .put("host", host)
        .put("port", port)
        .put("metadata", metadata);
  }
}
