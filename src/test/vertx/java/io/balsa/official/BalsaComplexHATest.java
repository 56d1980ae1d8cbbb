package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.ha.ComplexHATest;

public class BalsaComplexHATest extends ComplexHATest {
  private final VertxCluster cluster = VertxCluster.create();

  @Override
  protected ClusterManager getClusterManager() {
    return cluster.manager();
  }
}
