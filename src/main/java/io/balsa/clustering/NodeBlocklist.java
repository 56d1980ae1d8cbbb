package io.balsa.clustering;

import io.balsa.client.core.Scheduler;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops routing event bus messages to a Vert.x node whose port refuses connections. A crashed node
 * would otherwise remain a destination until its lease expires.
 *
 * <p>Blocking a live node by mistake is harmless, because no message could reach it anyway. Locks
 * and failover must be certain that the node is dead, so they still wait for the lease.
 *
 * <p>Use this class only on the cluster manager's event loop, {@link PrivateLoop}.
 */
final class NodeBlocklist {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBlocklist.class);
  private static final long PAUSE_MILLIS = 250;

  private final Scheduler scheduler;
  private final BusProbe probe;
  private final Nodes nodes;
  private final Routes routes;
  private final Set<String> probed = new HashSet<>();
  private final Set<String> avoided = new HashSet<>();

  NodeBlocklist(Scheduler scheduler, BusProbe probe, Nodes nodes, Routes routes) {
    this.scheduler = scheduler;
    this.probe = probe;
    this.nodes = nodes;
    this.routes = routes;
  }

  /** Probes a node to which Vert.x is connecting, since the previous connection may have broken. */
  void connecting(String node) {
    if (probed.add(node)) {
      check(node);
    }
  }

  private void check(String node) {
    Optional<NodeInfo> info = nodes.info(node);
    if (info.isEmpty()) {
      end(node);
      return;
    }
    probe
        .probe(info.get())
        .onSuccess(
            portState -> {
              if (portState == BusProbe.PortState.REFUSES && avoided.add(node)) {
                LOG.info("routing around a node that refuses connections node={}", node);
                routes.avoid(node, true);
              }
              if (portState != BusProbe.PortState.ACCEPTS && avoided.contains(node)) {
                scheduler.after(PAUSE_MILLIS, () -> check(node));
              } else {
                end(node);
              }
            });
  }

  private void end(String node) {
    probed.remove(node);
    if (avoided.remove(node)) {
      routes.avoid(node, false);
    }
  }
}
