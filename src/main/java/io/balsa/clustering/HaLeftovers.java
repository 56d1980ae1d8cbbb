package io.balsa.clustering;

import io.balsa.clustering.HaStore.Stored;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Before a node joins, deletes the entries of each HA group that has no survivor. Its applications
 * start over and deploy their verticles, and a failover would deploy them a second time.
 *
 * <p>A lease outlives its node, so a survivor is one whose port accepts a connection. A successor
 * on that port has already done this. A node that lives and is not reached writes its entry again.
 * Confined to the {@link PrivateLoop}.
 */
record HaLeftovers(HaStore store, BusProbe probe) {
  Future<?> clear() {
    return store
        .all()
        .map(all -> all.values().stream().collect(Collectors.groupingBy(e -> e.entry().group())))
        .compose(groups -> Future.all(groups.values().stream().map(this::clear).toList()));
  }

  /** Fails if an address cannot be read: that says nothing about its node. */
  private Future<?> clear(List<Stored> group) {
    List<Future<Optional<NodeInfo>>> buses = group.stream().map(this::eventBus).toList();
    return Future.all(buses)
        .compose(
            read ->
                // The first survivor settles it; the probe of a host that is gone takes its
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
