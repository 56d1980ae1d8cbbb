package io.balsa.port;

import io.balsa.bus.ReplicaClient;
import io.balsa.port.netty.OpenStreams;
import io.vertx.core.Vertx;

/** What all calls on one event loop share, whichever API they use. */
public record EventLoopState(
    Vertx vertx,
    ApiOptions options,
    ReplicaClient replica,
    InFlightLimits limits,
    OverloadRefusals refusals,
    OpenStreams streams,
    SlowClientTimeouts slowClients) {
  /** The state of an event loop without calls. Must be called on that event loop. */
  public static EventLoopState of(Vertx vertx, ApiOptions options, ReplicaClient replica) {
    return new EventLoopState(
        vertx,
        options,
        replica,
        new InFlightLimits(
            options.inFlight().maxRequests(),
            options.inFlight().maxHeldBytes(),
            options.inFlight().maxWatches(),
            options.memory()),
        new OverloadRefusals(
            options.inFlight().maxHeldBytes() / 2,
            options.memory().refusals,
            System::nanoTime,
            (millis, step) -> vertx.setTimer(millis, none -> step.run())),
        new OpenStreams(options.inFlight(), options.memory()),
        new SlowClientTimeouts(vertx, options.timeouts().idleMillis()));
  }
}
