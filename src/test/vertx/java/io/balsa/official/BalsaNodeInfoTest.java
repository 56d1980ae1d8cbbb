package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.NodeInfoTest;

public class BalsaNodeInfoTest extends NodeInfoTest {
  private final VertxCluster cluster = VertxCluster.create();

  @Override
  protected ClusterManager getClusterManager() {
    return cluster.manager();
  }
}
