package io.balsa.api.eventbus;

import io.balsa.bus.Collector;
import io.balsa.bus.LazyTimer;
import io.balsa.bus.ReplicaClient;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.port.CallAdmission;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.Fields;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.Requests;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Opens and closes watches, and looks after those that are open. */
final class WatchRequests {
  private static final int TICKS_PER_STALL = 10;
  // A watch takes this much with one event in flight, in addition to its request.
  private static final long WATCH_BYTES = 1 << 10;

  private final Vertx vertx;
  private final EventBusOptions options;
  private final ReplicaClient replica;
  private final Collector collector;
  // A watch has its place until it is over and its events are answered.
  private final CallAdmission admission;
  private final String control;
  private final Map<String, WatchDelivery> open = new LinkedHashMap<>();
  private final LazyTimer timer; // Scheduled while watches are open.
  private boolean stopping;

  /** Whoever opens a watch is told to close it at {@code control}, which only this member has. */
  WatchRequests(
      Vertx vertx,
      EventBusOptions options,
      ReplicaClient replica,
      Collector collector,
      CallAdmission admission,
      String control) {
    this.vertx = vertx;
    this.options = options;
    this.replica = replica;
    this.collector = collector;
    this.admission = admission;
    this.control = control;
    this.timer = new LazyTimer(vertx, options.stallMillis() / TICKS_PER_STALL).handler(this::tick);
  }

  void take(Message<Object> message) {
    BusRequest request = new BusRequest(message);
    request.run(
        () -> {
          String op = request.op();
          switch (op) {
            case "open" -> open(request, request.fields());
            case "close" -> close(request, request.fields());
            case "ping" -> replica.ping().onSuccess(pong -> message.reply(new JsonObject()));
            default ->
                throw ProblemException.invalid(
                    "header op: found " + Problem.quote(op) + ", expected open, close or ping");
          }
        });
  }

  private void open(BusRequest request, Fields fields) {
    String address = address(fields);
    WatchedKeys keys = Requests.watched(fields);
    long from = fields.number("from", 0, Long.MAX_VALUE, 0);
    boolean previous = fields.flag("previous", false);
    fields.end();
    Credentials by = options.credentials(request.token());
    if (stopping) {
      throw new ProblemException(Problem.stopping(false));
    }
    long bytes = WATCH_BYTES + request.heapBytes();
    admission.enterWatch(true, bytes);
    WatchDelivery delivery =
        new WatchDelivery(
            vertx,
            options,
            admission,
            address,
            from,
            (revision, handler) ->
                collector.watch(keys, revision, previous, by, Runnable::run, handler));
    JsonObject names = JsonObject.of(EventBusNames.WATCH_ID, delivery.id, "control", control);
    delivery
        .opened
        .future()
        .onSuccess(none -> request.message().reply(names))
        .onFailure(refusal -> request.fail(((ProblemException) refusal).problem()));
    delivery.ended.future().onSuccess(none -> open.remove(delivery.id));
    delivery.freed.future().onSuccess(none -> admission.leaveWatch(true, bytes));
    open.put(delivery.id, delivery);
    timer.schedule();
    delivery.begin();
  }

  /** The address to which the events of a watch go. */
  private static String address(Fields fields) {
    String address = fields.text("address");
    if (address.isEmpty() || address.startsWith(EventBusNames.OWN_PREFIX)) {
      throw ProblemException.invalid(
          "address: found "
              + Problem.quote(address)
              + ", expected an address of your own, which does not begin with "
              + EventBusNames.OWN_PREFIX);
    }
    return address;
  }

  private void close(BusRequest request, Fields fields) {
    String id = fields.text(EventBusNames.WATCH_ID);
    fields.end();
    WatchDelivery delivery = open.get(id);
    if (delivery != null) {
      delivery.close();
    }
    request.message().reply(new JsonObject().put("closed", delivery != null));
  }

  private void tick() {
    if (!open.isEmpty()) {
      timer.schedule();
    }
    long nowNanos = System.nanoTime();
    List.copyOf(open.values()).forEach(delivery -> delivery.tick(nowNanos));
  }

  /** Takes no more watches, and ends those that are open. */
  void stop() {
    stopping = true;
    List.copyOf(open.values()).forEach(delivery -> delivery.stop("the member is stopping"));
  }
}
