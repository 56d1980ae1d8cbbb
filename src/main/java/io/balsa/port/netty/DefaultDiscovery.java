package io.balsa.port.netty;

import io.vertx.servicediscovery.impl.DefaultServiceDiscoveryBackend;
import io.vertx.servicediscovery.spi.ServiceDiscoveryBackend;

/** The default backend of {@code vertx-service-discovery}, which has no public factory. */
public final class DefaultDiscovery {
  private DefaultDiscovery() {}

  /** A backend that is not initialised yet. */
  public static ServiceDiscoveryBackend backend() {
    return new DefaultServiceDiscoveryBackend();
  }
}
