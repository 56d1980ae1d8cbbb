package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;

public class BalsaClusteredEventBusTest extends ClusteredEventBusTest {
  private final VertxCluster cluster = VertxCluster.create();

  @Override
  protected ClusterManager getClusterManager() {
    return cluster.manager();
  }
}
