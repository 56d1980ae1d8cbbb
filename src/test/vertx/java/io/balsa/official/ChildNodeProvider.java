package io.balsa.official;

import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;

/** Supplies the manager in the JVMs that the test of fault tolerance starts. */
public final class ChildNodeProvider implements VertxServiceProvider {
  @Override
  public void init(VertxBootstrap bootstrap) {
    VertxCluster.ofParent().ifPresent(cluster -> cluster.manager().init(bootstrap));
  }
}
