package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;

public class BalsaClusteredAsyncMapTest extends ClusteredAsyncMapTest {
  private final VertxCluster cluster = VertxCluster.create();

  @Override
  protected ClusterManager getClusterManager() {
    return cluster.manager();
  }
}
