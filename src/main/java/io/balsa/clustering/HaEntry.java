package io.balsa.clustering;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Wraps the JSON document in which Vert.x's high availability (HA) records a node's HA group and
 * deployed verticles. The document must not be modified.
 */
record HaEntry(JsonObject json) {
  private static final String VERTICLES = "verticles";
  private static final String EVENT_BUS = "balsaEventBus"; // Vert.x ignores this field.

  /** Describes one deployment of a verticle. */
  record Verticle(JsonObject json) {
    String id() {
      return json.getString("dep_id");
    }

    String name() {
      return json.getString("verticle_name");
    }

    DeploymentOptions options() {
      return new DeploymentOptions(json.getJsonObject("options"));
    }

    /** Returns whether {@code other} may be a redeployment of this verticle. */
    boolean isLike(Verticle other) {
      return name().equals(other.name())
          && Objects.equals(options().getConfig(), other.options().getConfig());
    }
  }

  /** Returns empty if the text is not a valid HA entry. */
  static Optional<HaEntry> parse(String text) {
    try {
      JsonObject json = new JsonObject(text);
      return json.getValue("group") instanceof String
              && json.getValue(VERTICLES) instanceof JsonArray verticles
              && verticles.stream().allMatch(JsonObject.class::isInstance)
          ? Optional.of(new HaEntry(json))
          : Optional.empty();
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  String group() {
    return json.getString("group");
  }

  List<Verticle> verticles() {
    return json.getJsonArray(VERTICLES).stream()
        .map(each -> new Verticle((JsonObject) each))
        .toList();
  }

  boolean has(Verticle verticle) {
    return verticles().stream().anyMatch(each -> verticle.id().equals(each.id()));
  }

  /** Returns the node's event bus address, or empty if release 0.3.0 wrote the entry. */
  Optional<NodeInfo> eventBus() {
    return json.getValue(EVENT_BUS) instanceof JsonObject address
        ? Nodes.parse(address.toBuffer())
        : Optional.empty();
  }

  HaEntry with(List<Verticle> verticles, NodeInfo eventBus) {
    return new HaEntry(
        json.copy()
            .put(VERTICLES, new JsonArray(verticles.stream().map(Verticle::json).toList()))
            .put(EVENT_BUS, JsonObject.of("host", eventBus.host(), "port", eventBus.port())));
  }
}
