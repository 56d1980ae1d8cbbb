package io.balsa.verticle;

import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.bus.EventLoopPlacement;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Endpoint;
import io.balsa.net.ListenAddresses;
import io.balsa.port.ApiOptions;
import io.balsa.port.netty.SecretClients;
import io.balsa.watchdog.ErrorTrap;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes and deploys the verticles by which clients reach one member. They are undeployed before its
 * {@link MemberVerticles}, so that requests under way can finish. Any thread, one call at a time.
 */
public final class ClientVerticles {
  private final Vertx vertx;
  private final Addresses addresses;
  private final Deployments deployments;
  private final boolean isLazy;
  private final List<ApiVerticle> apis = new ArrayList<>();

  /**
   * @param isLazy whether each API is loaded at its first request, and not before its port opens
   */
  public ClientVerticles(
      Vertx vertx,
      EventLoopPlacement eventLoopPlacement,
      Addresses addresses,
      ErrorTrap trap,
      boolean isLazy) {
    this.isLazy = isLazy;
    this.vertx = vertx;
    this.addresses = addresses;
    this.deployments = new Deployments(vertx, eventLoopPlacement, trap::guardShared);
  }

  public Future<Void> deployEventBusApi(EventBusOptions options, ApiMemoryUsage apiMemoryUsage) {
    return deployments.deploy(new EventBusApiVerticle(options, addresses, apiMemoryUsage));
  }

  /**
   * Deploys the client port, with its connections spread over {@code instances} event loops.
   *
   * @param secretClients present if the member has a cluster secret
   */
  public Future<Void> deployApis(
      ApiOptions options, int instances, Optional<SecretClients> secretClients) {
    return deployments
        .deploy(
            () -> {
              ApiVerticle api = new ApiVerticle(options, addresses, isLazy, secretClients);
              apis.add(api);
              return api;
            },
            new DeploymentOptions().setInstances(instances))
        .map(done -> deployments.add(this::closeClientPorts));
  }

  /**
   * Before any instance stops. Otherwise a client that one of them sends away would reconnect just
   * as the last one closes, and not know whether its request was served.
   */
  private Future<Void> closeClientPorts() {
    apis.forEach(ApiVerticle::closePorts);
    return ListenAddresses.closedPortsAreReleased(vertx);
  }

  /** Deploys the addresses for metrics and health checks only, if there are any. */
  public Future<Void> deployMetrics(ApiOptions options, List<Endpoint> listen) {
    return listen.isEmpty()
        ? Future.succeededFuture()
        : deployments.deploy(new MetricsVerticle(options, listen, addresses, isLazy));
  }

  /** One for all instances: they share their sockets. */
  public ApiVerticle api() {
    return apis.get(0);
  }

  /** Undeploys all, the last deployed first. */
  public Future<Void> undeploy() {
    return deployments.undeploy();
  }

  /** Undeploys those that still respond, and does not wait. */
  public void abandon() {
    deployments.abandon();
  }
}
