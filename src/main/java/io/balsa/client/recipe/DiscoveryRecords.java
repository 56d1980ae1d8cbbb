package io.balsa.client.recipe;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.link.HttpLink;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.servicediscovery.Record;
import io.vertx.servicediscovery.spi.ServiceDiscoveryBackend;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Records of {@code vertx-service-discovery} as JSON, each in a key of its own. The key lives with
 * the client that published the record; any client may update or remove it.
 */
final class DiscoveryRecords implements ServiceDiscoveryBackend {
  private static final String PREFIX = "balsa/discovery/";

  private StandardClient client; // Null before init.
  private long ttlSeconds;
  // By registration, of this client; used on the client context only.
  private final Map<String, KeptKey> published = new HashMap<>();

  @Override
  public void init(Vertx vertx, JsonObject config) {
    ttlSeconds = config.getLong("ttlSeconds", LockOptions.TTL_SECONDS);
    client = StandardClient.over(vertx, new HttpLink(vertx, new BalsaClientOptions(config)));
  }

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
    publish(record.getRegistration(), value(record)).map(record).onComplete(handler);
  }

  private Future<Void> publish(String registration, Buffer value) {
    return client
        .context()
        .call(
            () -> {
              KeptKey key = new KeptKey(client, PREFIX + registration, value, ttlSeconds);
              published.put(registration, key);
              return key.create().onFailure(none -> published.remove(registration, key));
            });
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
        .onComplete(handler);
  }

  private Future<Void> delete(String registration) {
    return client
        .context()
        .call(
            () -> {
              KeptKey key = published.remove(registration);
              return key == null ? client.delete(PREFIX + registration).mapEmpty() : key.remove();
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

  /** The record stays with the client that published it, by its lease. */
  private Future<Void> updateOfOther(String registration, Buffer value) {
    return find(registration)
        .compose(
            item ->
                item == null
                    ? Future.failedFuture("Record '" + registration + "' not found")
                    : client.put(
                        PREFIX + registration,
                        value,
                        new PutOptions()
                            .setLeaseId(item.leaseId())
                            .setIfModRevision(item.modRevision())))
        .mapEmpty();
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
