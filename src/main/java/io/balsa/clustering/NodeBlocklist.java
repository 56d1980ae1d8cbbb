package io.balsa.clustering;

import io.balsa.client.core.Scheduler;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes messages around a node whose port refuses connections, while its lease runs out. That
 * costs nothing if it is wrong, because no message could reach the node. Locks and HA need
 * certainty, and wait for the lease. Confined to the {@link PrivateLoop}.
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

  /** Vert.x connects to a node, perhaps because its last connection broke. */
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
