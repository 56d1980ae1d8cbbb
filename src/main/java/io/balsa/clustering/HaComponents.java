package io.balsa.clustering;

import io.vertx.core.Context;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Creates and connects the objects with which the cluster manager supports Vert.x's high
 * availability (HA), the feature that redeploys a failed node's verticles on another node.
 *
 * <p>{@link HaMap} records which node runs which verticles, {@link Failovers} coordinates
 * takeovers, and {@link HaVerticles} stops the local verticles when this node is cut off.
 */
final class HaComponents implements HaVerticles.Host {
  private final PrivateLoop loop;
  private final Nodes nodes;
  private final NodeLease lease;
  private final HaStore store;
  private final Supplier<NodeInfo> info;
  private final HaVerticles verticles;
  private final HaMap map;
  private volatile Failovers failovers; // Null until Vert.x registers its node listener.

  HaComponents(
      PrivateLoop loop,
      Context application,
      Nodes nodes,
      NodeLease lease,
      HaStore store,
      Supplier<NodeInfo> info) {
    this.loop = loop;
    this.nodes = nodes;
    this.lease = lease;
    this.store = store;
    this.info = info;
    this.verticles = new HaVerticles(loop, application, store, this);
    this.map = new HaMap(loop, store, verticles);
  }

  /** Returns the map of HA entries for Vert.x. May be called on any thread. */
  Map<String, String> map() {
    return map;
  }

  /** Registers the node listener of Vert.x's HA. May be called on any thread. */
  void listener(NodeListener vertx, Locks locks) {
    failovers = new Failovers(loop, nodes, locks, store, verticles, map, vertx);
    nodes.listener(failovers);
    failovers.refresh(); // This node may complete the quorum that a pending failover needs.
  }

  /**
   * Rechecks the lease after this node's key has changed, however briefly. Must be called on the
   * private loop.
   */
  void ownKeyChanged() {
    verticles.check();
  }

  @Override
  public String safeLease() {
    return nodes.ids().contains(store.self()) ? lease.safeId() : null;
  }

  @Override
  public NodeInfo eventBus() {
    return info.get();
  }

  @Override
  public void quorumChanged() {
    if (failovers != null) {
      failovers.refresh();
    }
  }
}
