package io.balsa.protocol;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * A node of a clustered Vert.x, as {@code balsa status} and the live page show it. Each node writes
 * its own, as JSON, under {@link #PREFIX}{@code CLUSTER/NODE}.
 *
 * @param eventBus host and port; empty until the node's event bus has started
 * @param process host and process id
 * @param consumers how many the node has registered in the cluster
 */
public record NodeListing(
    String cluster, String node, String eventBus, String process, long consumers) {
  public static final String PREFIX = "balsa/vertx-nodes/";

  /** Empty if the key or the value has another form: anybody may have written it. */
  public static Optional<NodeListing> parse(String key, Buffer value) {
    int slash = key.indexOf('/', PREFIX.length());
    try {
      JsonObject json = new JsonObject(value);
      if (slash > 0
          && json.getValue("eventBus") instanceof String eventBus
          && json.getValue("process") instanceof String process
          && json.getValue("consumers") instanceof Number consumers) {
        String cluster = key.substring(PREFIX.length(), slash);
        return Optional.of(
            new NodeListing(
                cluster, key.substring(slash + 1), eventBus, process, consumers.longValue()));
      }
      return Optional.empty();
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  public static String key(String cluster, String node) {
    return PREFIX + cluster + "/" + node;
  }

  /** The value of its key. */
  public JsonObject value() {
    return new JsonObject()
        .put("eventBus", eventBus)
        .put("process", process)
        .put("consumers", consumers);
  }
}
