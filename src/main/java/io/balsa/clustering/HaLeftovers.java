package io.balsa.clustering;

import io.balsa.clustering.HaStore.Stored;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Deletes the stale records of Vert.x high availability (HA) groups in which every node has died.
 * It runs before a node joins.
 *
 * <p>Each node records its verticles, so that another node of its group can redeploy them if it
 * dies. When a whole group restarts, however, the applications deploy their own verticles. A
 * failover from the old records would deploy them a second time.
 *
 * <p>A node's lease remains for a while after a crash, and so does not prove that the node runs. A
 * node counts as alive only if its event bus port accepts a connection.
 *
 * <p>Use this class only on the cluster manager's event loop, {@link PrivateLoop}.
 */
record HaLeftovers(HaStore store, BusProbe probe) {
  Future<?> clear() {
    return store
        .all()
        .map(all -> all.values().stream().collect(Collectors.groupingBy(e -> e.entry().group())))
        .compose(groups -> Future.all(groups.values().stream().map(this::clear).toList()));
  }

  /**
   * Deletes the group's entries unless one of its nodes is alive. Fails if an address cannot be
   * read, because a failed read does not show that the node is dead.
   *
   * <p>The port check can be wrong in two ways. A dead node seems alive if a newer node has taken
   * over its port, but the newer node has then already done this cleanup. A live node seems dead if
   * it is unreachable, but it then writes its entry again.
   */
  private Future<?> clear(List<Stored> group) {
    List<Future<Optional<NodeInfo>>> buses = group.stream().map(this::eventBus).toList();
    return Future.all(buses)
        .compose(
            read ->
                // Stop at the first live node, because probing a vanished host takes the full
                // timeout.
                Future.any(buses.stream().map(bus -> requireAlive(bus.result())).toList())
                    .recover(noSurvivor -> Future.all(group.stream().map(store::delete).toList())));
  }

  private Future<?> requireAlive(Optional<NodeInfo> bus) {
    return bus.map(probe::probe)
        .orElse(Future.succeededFuture(BusProbe.PortState.NONE))
        .expecting(BusProbe.PortState.ACCEPTS::equals);
  }

  private Future<Optional<NodeInfo>> eventBus(Stored node) {
    return node.entry().eventBus().isPresent()
        ? Future.succeededFuture(node.entry().eventBus())
        : store
            .client()
            .get(store.keys().nodes() + node.name())
            .map(item -> item == null ? Optional.empty() : Nodes.parse(item.value()));
  }
}
