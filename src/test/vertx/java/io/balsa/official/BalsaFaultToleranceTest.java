package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.FaultToleranceTest;
import java.util.List;

public class BalsaFaultToleranceTest extends FaultToleranceTest {
  private final VertxCluster cluster = VertxCluster.create();

  @Override
  protected ClusterManager getClusterManager() {
    return cluster.manager();
  }

  @Override
  protected List<String> getExternalNodeSystemProperties() {
    return cluster.jvmOptions();
  }
}
