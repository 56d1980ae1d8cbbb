package io.balsa.client.spi;

import io.balsa.port.netty.DefaultDiscovery;
import io.vertx.core.AsyncResult;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.servicediscovery.Record;
import io.vertx.servicediscovery.spi.ServiceDiscoveryBackend;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Keeps the records of {@code vertx-service-discovery} in Balsa. It is used where the backend
 * configuration has {@code "backend-name": "balsa"}; the other fields are those of {@link
 * io.balsa.client.BalsaClientOptions}, and {@code ttlSeconds}, 10 by default.
 *
 * <p>A record is there until any process unpublishes it, until the Vert.x that published it is
 * closed, or {@code ttlSeconds} after that has stopped responding. As with the default backend, it
 * outlives the verticle that published it and {@code ServiceDiscovery.close}. All discoveries of a
 * Vert.x with the same configuration share one client.
 *
 * <p>Vert.x takes the first backend of the class path where none is named. Then this one passes on
 * to the backend that Vert.x would have taken without it, so that Balsa on the class path changes
 * nothing.
 */
public final class DiscoveryBackend implements ServiceDiscoveryBackend {
  /** What the backend configuration must have as {@code backend-name}. */
  public static final String NAME = "balsa";

  private ServiceDiscoveryBackend backend; // Null before init.

  /** For {@link ServiceLoader}. */
  public DiscoveryBackend() {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void init(Vertx vertx, JsonObject config) {
    backend =
        NAME.equals(config.getString("backend-name"))
            ? DiscoveryRecords.shared(vertx, config)
            : other();
    backend.init(vertx, config);
  }

  private static ServiceDiscoveryBackend other() {
    return ServiceLoader.load(ServiceDiscoveryBackend.class).stream()
        .filter(provider -> provider.type() != DiscoveryBackend.class)
        .findFirst()
        .map(ServiceLoader.Provider::get)
        .orElseGet(DefaultDiscovery::backend);
  }

  @Override
  public void store(Record record, Handler<AsyncResult<Record>> handler) {
    backend.store(record, handler);
  }

  @Override
  public void remove(Record record, Handler<AsyncResult<Record>> handler) {
    backend.remove(record, handler);
  }

  @Override
  public void remove(String registration, Handler<AsyncResult<Record>> handler) {
    backend.remove(registration, handler);
  }

  @Override
  public void update(Record record, Handler<AsyncResult<Void>> handler) {
    backend.update(record, handler);
  }

  @Override
  public void getRecords(Handler<AsyncResult<List<Record>>> handler) {
    backend.getRecords(handler);
  }

  @Override
  public void getRecord(String registration, Handler<AsyncResult<Record>> handler) {
    backend.getRecord(registration, handler);
  }
}
