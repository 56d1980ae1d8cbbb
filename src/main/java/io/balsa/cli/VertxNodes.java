package io.balsa.cli;

import io.balsa.client.RangeResult;
import io.balsa.protocol.NodeListing;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * The nodes of the Vert.x clusters that use this store, for {@code balsa status}.
 *
 * @param listed the first page of them
 * @param more how many follow
 */
record VertxNodes(List<NodeListing> listed, long more) {
  private static final VertxNodes NONE = new VertxNodes(List.of(), 0);

  /**
   * Reads them from the local state of one member, so that it works without a leader. There are
   * none if that fails, as when the user may not read them. On the event loop.
   */
  static Future<VertxNodes> read(Cluster cluster) {
    String path = "/v1/kv?consistency=serializable&limit=1000&prefix=" + NodeListing.PREFIX;
    return Cluster.first(
            cluster.endpoints(),
            url ->
                cluster
                    .get(url, path)
                    .map(
                        answer ->
                            answer.isOk()
                                ? of(new RangeResult(answer.body().toJsonObject()))
                                : NONE))
        .otherwise(NONE);
  }

  private static VertxNodes of(RangeResult page) {
    List<NodeListing> listed =
        page.items().stream()
            .flatMap(item -> NodeListing.parse(item.keyText(), item.value()).stream())
            .toList();
    return new VertxNodes(listed, page.count() - page.items().size());
  }

  JsonArray toJson() {
    return new JsonArray(
        listed.stream()
            .map(
                node ->
                    new JsonObject()
                        .put("cluster", node.cluster())
                        .put("id", node.node())
                        .mergeIn(node.value()))
            .toList());
  }

  /** A table after an empty line; nothing if there are no nodes. */
  List<String> lines() {
    if (listed.isEmpty()) {
      return List.of();
    }
    Table table = new Table("VERT.X CLUSTER", "NODE", "EVENT BUS", "CONSUMERS", "PROCESS");
    for (NodeListing node : listed) {
      table.row(
          SafeText.line(node.cluster()),
          SafeText.line(node.node()),
          node.eventBus().isEmpty() ? "-" : SafeText.line(node.eventBus()),
          node.consumers(),
          SafeText.line(node.process()));
    }
    List<String> lines = new ArrayList<>(List.of(""));
    lines.addAll(table.lines());
    if (more > 0) {
      lines.add("and " + more + " more");
    }
    return lines;
  }
}
