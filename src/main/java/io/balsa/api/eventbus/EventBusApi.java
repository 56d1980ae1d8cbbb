package io.balsa.api.eventbus;

import io.balsa.bus.Addresses;
import io.balsa.bus.Collector;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.port.CallAdmission;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.JsonText;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The event-bus API of one member. Confined to the event-loop context on which it is started. */
public final class EventBusApi {
  private final Vertx vertx;
  private final EventBusOptions options;
  private final Addresses addresses;
  private final ApiMemoryUsage apiMemoryUsage;
  private final List<MessageConsumer<?>> consumers = new ArrayList<>();
  private final StatusEvents status;
  private ReplicaClient replica;
  private Collector collector;
  private KvRequests kv;
  private WatchRequests watches;

  /** The API of the member at {@code addresses}, which must be running. */
  public EventBusApi(
      Vertx vertx, EventBusOptions options, Addresses addresses, ApiMemoryUsage apiMemoryUsage) {
    this.vertx = vertx;
    this.options = options;
    this.addresses = addresses;
    this.apiMemoryUsage = apiMemoryUsage;
    this.status = new StatusEvents(vertx, options.clustered());
  }

  /** Completes when requests are taken, by the whole cluster's event bus if so wanted. */
  public Future<Void> start() {
    replica = new ReplicaClient(vertx, addresses);
    collector =
        new Collector(
            vertx.getOrCreateContext(),
            replica,
            options.clustered()
                ? Collector.Limit.encoded(JsonText::length)
                : Collector.Limit.inProcess(),
            apiMemoryUsage);
    CallAdmission admission =
        new CallAdmission(
            options.requestsMax(),
            options.heldBytesMax(),
            options.watchesMax(),
            options.watchBytes(),
            apiMemoryUsage.openWatchBytes());
    apiMemoryUsage.add(admission::reservedBytes);
    kv = new KvRequests(options, collector, admission);
    String control = EventBusNames.WATCH + "." + UUID.randomUUID();
    watches = new WatchRequests(vertx, options, replica, collector, admission, control);
    consumers.add(
        vertx
            .eventBus()
            .<Leadership>localConsumer(
                addresses.leadership(), message -> status.changed(message.body())));
    replica
        .call(new Request.Status(), options.requestTimeoutMillis(), Credentials.TRUSTED)
        .onSuccess(
            reply -> {
              // A managed member that still waits to join has no ID.
              if (reply instanceof Reply.Status found && found.status().self().id() != 0) {
                status.found(found.status());
              }
            });
    return Future.all(
            List.of(
                consume(EventBusNames.KV, kv::take),
                consume(EventBusNames.WATCH, watches::take),
                consume(control, watches::take)))
        .mapEmpty();
  }

  private Future<Void> consume(String address, Handler<Message<Object>> handler) {
    MessageConsumer<Object> consumer =
        options.clustered()
            ? vertx.eventBus().consumer(address, handler)
            : vertx.eventBus().localConsumer(address, handler);
    consumers.add(consumer);
    return consumer.completion();
  }

  /**
   * Publishes that the member has ended on its own. Any thread may call this, also after {@link
   * #stop}.
   *
   * @param name the member's name
   * @param failure why the member had to stop, or null if it was removed from its cluster
   */
  public void publishEnd(String name, Throwable failure) {
    status.ended(name, failure);
  }

  /** Takes no more requests, ends the watches, and lets requests in flight finish for a while. */
  public Future<Void> stop() {
    return replica.reportProgress().compose(reported -> drain());
  }

  private Future<Void> drain() {
    watches.stop();
    List<Future<Void>> unregistered = consumers.stream().map(MessageConsumer::unregister).toList();
    Future<Void> drained = kv.drain();
    long timer = vertx.setTimer(options.drainMillis(), none -> kv.abandon());
    return Future.join(unregistered)
        .eventually(() -> drained)
        .andThen(done -> vertx.cancelTimer(timer))
        .andThen(done -> collector.close())
        .eventually(replica::close)
        .mapEmpty();
  }
}
