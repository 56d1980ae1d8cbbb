package io.balsa.api.http;

import static io.balsa.kit.Await.await;

import io.balsa.bus.Addresses;
import io.balsa.data.Endpoint;
import io.balsa.engine.GatedReplica;
import io.balsa.kit.RawHttp;
import io.balsa.port.ApiOptions;
import io.balsa.verticle.ApiVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** A served API for tests: real sockets on loopback, and a real replica behind a gate. */
public final class ApiServer implements AutoCloseable {
  /** Any free port. */
  static final Endpoint CLEARTEXT = new Endpoint(false, "127.0.0.1", 0);

  private static final AtomicLong MEMBERS = new AtomicLong(0xa0);

  public final Addresses addresses = Addresses.of(MEMBERS.incrementAndGet());
  public final GatedReplica replica;
  public final int port; // Of the first address.
  final List<Integer> ports;
  private final Vertx vertx;
  private final List<RawHttp> clients = new ArrayList<>();
  private final String replicaDeployment;
  private String deployment;

  private ApiServer(Vertx vertx, UnaryOperator<ApiOptions> change) {
    this.vertx = vertx;
    replica = new GatedReplica(addresses);
    ApiOptions options = ApiOptions.of(List.of(CLEARTEXT), null, "1.2.3");
    ApiVerticle api = new ApiVerticle(change.apply(options), addresses, /* isLazy= */ true);
    replicaDeployment = await(vertx.deployVerticle(replica));
    deployment = await(vertx.deployVerticle(api));
    ports = api.ports();
    port = ports.get(0);
  }

  /** With the defaults. */
  public static ApiServer start(Vertx vertx) {
    return new ApiServer(vertx, options -> options);
  }

  /** With other options. */
  public static ApiServer start(Vertx vertx, UnaryOperator<ApiOptions> change) {
    return new ApiServer(vertx, change);
  }

  /** A new connection, which is closed with the server at the latest. */
  public RawHttp client() {
    RawHttp client = new RawHttp(port);
    clients.add(client);
    return client;
  }

  /** Stops the API, not its replica. */
  public Future<Void> undeploy() {
    String undeployed = deployment;
    deployment = null;
    return vertx.undeploy(undeployed);
  }

  @Override
  public void close() {
    clients.forEach(RawHttp::close);
    if (deployment != null) {
      await(undeploy());
    }
    await(vertx.undeploy(replicaDeployment));
  }
}
