package io.balsa.client.link.bus;

import io.balsa.client.WatchOptions;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Fault;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.RemoteLink;
import io.balsa.client.link.RepeatedCall;
import io.balsa.client.link.WatchAttempts;
import io.balsa.protocol.BusBodies;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.JsonField;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The event bus of a Vert.x: a member in it or, where the event bus is clustered and members serve
 * that, anywhere in its cluster. The other end and the contract are {@code io.balsa.api.eventbus}.
 */
public final class EventBusLink extends RemoteLink {
  // Nobody knows how many members listen: a silent one is given up in time to ask another.
  private static final int MEMBERS = 2;
  // A member takes this many requests in flight from one client.
  private static final ClientLimits LIMITS = ClientLimits.DEFAULT.withRequests(4_096, 65_536);

  private final Vertx vertx;
  private final String clientName = UUID.randomUUID().toString();
  private final Set<BusWatch> watches = ConcurrentHashMap.newKeySet();

  /**
   * Any member that listens.
   *
   * @param requestTimeoutMillis how long a request waits for its outcome, all attempts together
   */
  public EventBusLink(Vertx vertx, long requestTimeoutMillis) {
    super(() -> VertxScheduler.current(vertx), requestTimeoutMillis, LIMITS);
    this.vertx = vertx;
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    RequestKind kind = call.kind();
    if (kind.busName() == null) {
      return Future.failedFuture(Fault.notOnEventBus().asRefused());
    }
    JsonObject document = call.remote().document().get();
    long bytes;
    try {
      bytes = BusBodies.bytes(document);
    } catch (ProblemException e) {
      return Future.failedFuture(Fault.of(e.problem()).asRefused());
    }
    JsonObject body = JsonField.encoded(document);
    return repeat(
            call.effect(),
            call.machine(),
            bytes,
            call.deadline(),
            MEMBERS,
            false,
            RepeatedCall.Gate.OPEN,
            limitMillis ->
                new BusAttempt(
                    vertx, EventBusNames.KV, kind.busName(), body, headers(call), limitMillis))
        .map(call.remote().result());
  }

  private DeliveryOptions headers(LinkCall<?> call) {
    DeliveryOptions options = new DeliveryOptions().addHeader(EventBusNames.CLIENT, clientName);
    return call.once() == null
        ? options
        : options.addHeader(EventBusNames.IDEMPOTENCY_KEY, call.once().toString());
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    WatchAttempts attempts = new WatchAttempts(VertxScheduler.current(vertx), MEMBERS, sink);
    // Each attempt has an address of its own. One that a member opens too late finds nobody there.
    return repeat(
        Effect.READ,
        null,
        /* bytes= */ 0,
        Deadline.NEVER,
        MEMBERS,
        false,
        RepeatedCall.Gate.OPEN,
        limitMillis -> {
          BusWatch watch =
              new BusWatch(
                  vertx,
                  options,
                  ClientLimits.aliveMillis(requestTimeoutMillis),
                  sink,
                  watches::remove);
          watches.add(watch);
          if (isClosed()) {
            watch.abort();
          }
          return attempts.started(watch.open(limitMillis));
        });
  }

  @Override
  public Future<Void> close() {
    Future<Void> closed = super.close();
    watches.forEach(BusWatch::abort);
    return closed;
  }
}
