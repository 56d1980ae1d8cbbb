package io.balsa.clustering;

import io.vertx.core.Context;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.Map;
import java.util.function.Supplier;

/** Puts together the parts of a node whose Vert.x has HA enabled. */
final class HaComponents implements HaVerticles.Host {
  private final PrivateLoop loop;
  private final Nodes nodes;
  private final NodeLease lease;
  private final HaStore store;
  private final Supplier<NodeInfo> info;
  private final HaVerticles verticles;
  private final HaMap map;
  private volatile Failovers failovers; // Null until Vert.x listens.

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

  /** Any thread. */
  Map<String, String> map() {
    return map;
  }

  /** Takes the listener of Vert.x's HA. Any thread. */
  void listener(NodeListener vertx, Locks locks) {
    failovers = new Failovers(loop, nodes, locks, store, verticles, map, vertx);
    nodes.listener(failovers);
    failovers.refresh(); // An orphan may wait for the quorum that this node completes.
  }

  /** The node's own key has changed, perhaps only for a moment. On the loop. */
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
