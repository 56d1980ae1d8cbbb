package io.balsa.client.spi;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.link.http.HttpLink;
import io.balsa.client.recipe.KeptKey;
import io.balsa.config.JsonOptions;
import io.balsa.internals.Contexts;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Shareable;
import io.vertx.servicediscovery.Record;
import io.vertx.servicediscovery.spi.ServiceDiscoveryBackend;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Records of {@code vertx-service-discovery} as JSON, each in a key of its own. The key lives with
 * the client that published the record; any client may update or remove it.
 *
 * <p>Vert.x never closes a backend. So all with the same configuration share one, which belongs to
 * the Vert.x and not to a verticle.
 */
final class DiscoveryRecords implements ServiceDiscoveryBackend, Shareable {
  private static final String PREFIX = "balsa/discovery/";

  private final StandardClient client;
  private final long ttlSeconds;
  // By registration, of this client; changed on the client context only, until that is closed.
  private final Map<String, KeptKey> published = new ConcurrentHashMap<>();

  private DiscoveryRecords(Vertx vertx, JsonObject config) {
    JsonOptions own = new JsonOptions(config);
    ttlSeconds = own.seconds("ttlSeconds", LockOptions.TTL_SECONDS);
    own.refuseMisspeltKeys();
    BalsaClientOptions options = new BalsaClientOptions(config);
    Context ofVertx = Contexts.create(vertx);
    client =
        Contexts.createOn(
            ofVertx, () -> Ownership.create(vertx, () -> new HttpLink(vertx, options)));
  }

  /** The backend of this Vert.x for this configuration. Any thread. */
  static DiscoveryRecords shared(Vertx vertx, JsonObject config) {
    return vertx
        .sharedData()
        .<JsonObject, DiscoveryRecords>getLocalMap(DiscoveryRecords.class.getName())
        .computeIfAbsent(config.copy(), same -> new DiscoveryRecords(vertx, config));
  }

  /** Does nothing: {@link #shared} has configured it. */
  @Override
  public void init(Vertx vertx, JsonObject config) {}

  private static Buffer value(Record record) {
    return record.toJson().toBuffer();
  }

  private static Record record(KeyValue item) {
    return new Record(item.json());
  }

  @Override
  public void store(Record record, Handler<AsyncResult<Record>> handler) {
    if (record.getRegistration() != null) {
      throw new IllegalArgumentException("The record has already been registered");
    }
    record.setRegistration(UUID.randomUUID().toString());
    String registration = record.getRegistration();
    Buffer value = value(record);
    client.context().call(() -> publish(registration, value)).map(record).onComplete(handler);
  }

  private Future<Void> publish(String registration, Buffer value) {
    KeptKey key =
        KeptKey.ofRecord(
            client.watches(),
            client.leases(),
            PREFIX + registration,
            value,
            ttlSeconds,
            () -> published.remove(registration));
    published.put(registration, key);
    return key.create().andThen(ifFailed(none -> published.remove(registration, key)));
  }

  @Override
  public void remove(Record record, Handler<AsyncResult<Record>> handler) {
    remove(record.getRegistration(), handler);
  }

  @Override
  public void remove(String registration, Handler<AsyncResult<Record>> handler) {
    Objects.requireNonNull(registration, "No registration id in the record");
    find(registration)
        .compose(
            item ->
                item == null
                    ? Future.failedFuture("Record '" + registration + "' not found")
                    : delete(registration).map(none -> record(item)))
        .recover(
            failure ->
                client.context().isClosed()
                    ? removedByClose(registration, failure)
                    : Future.failedFuture(failure))
        .onComplete(handler);
  }

  /** A Vert.x that closes ends this backend before its verticles, which unpublish as they stop. */
  private Future<Record> removedByClose(String registration, Throwable failure) {
    KeptKey key = published.remove(registration);
    return key == null
        ? Future.failedFuture(failure)
        : Future.succeededFuture(new Record(key.value().toJsonObject()));
  }

  private Future<Void> delete(String registration) {
    return client
        .context()
        .call(
            () -> {
              KeptKey key = published.remove(registration);
              Future<Void> revoked = key == null ? Future.succeededFuture() : key.remove();
              // Also one of its own: another client's update may have stored it on another lease.
              return revoked.compose(none -> client.delete(PREFIX + registration)).mapEmpty();
            });
  }

  @Override
  public void update(Record record, Handler<AsyncResult<Void>> handler) {
    String registration = record.getRegistration();
    Objects.requireNonNull(registration, "No registration id in the record");
    client
        .context()
        .call(
            () -> {
              KeptKey key = published.get(registration);
              return key == null
                  ? updateOfOther(registration, value(record))
                  : key.set(value(record));
            })
        .onComplete(handler);
  }

  /**
   * The record stays with the client that published it, by its lease. An unknown one is stored, as
   * by the default backend.
   */
  private Future<Void> updateOfOther(String registration, Buffer value) {
    return find(registration)
        .compose(
            item -> {
              if (item == null) {
                KeptKey key = published.get(registration); // By an update beside this one.
                return key == null ? publish(registration, value) : key.set(value);
              }
              PutOptions same =
                  new PutOptions().setLeaseId(item.leaseId()).setIfModRevision(item.modRevision());
              return client.put(PREFIX + registration, value, same).mapEmpty();
            });
  }

  private Future<KeyValue> find(String registration) {
    return client.get(PREFIX + registration);
  }

  @Override
  public void getRecords(Handler<AsyncResult<List<Record>>> handler) {
    client
        .scan(PREFIX)
        .collect(Collectors.mapping(DiscoveryRecords::record, Collectors.toList()))
        .onComplete(handler);
  }

  @Override
  public void getRecord(String registration, Handler<AsyncResult<Record>> handler) {
    find(registration).map(item -> item == null ? null : record(item)).onComplete(handler);
  }
}
