package io.balsa.port;

import io.balsa.bus.LazyTimer;
import io.balsa.bus.ReplicaClient;
import io.balsa.port.netty.OpenStreams;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;

/** What all calls on one event loop share, whichever API they use. */
public record EventLoopState(
    Vertx vertx,
    ApiOptions options,
    ReplicaClient replica,
    CallAdmission admission,
    ResponsePool responses,
    EncodedEvents encoded,
    ClientConnections connections,
    OpenStreams streams) {
  /** The state of an event loop without calls. Call it in a verticle: its timers end with that. */
  public static EventLoopState of(Vertx vertx, ApiOptions options, ReplicaClient replica) {
    PortMemory memory = options.memory();
    long idleMillis = options.timeouts().idleMillis();
    LazyTimer tidying = new LazyTimer(vertx, ResponsePool.CHECK_MILLIS);
    ResponsePool responses = new ResponsePool(memory, tidying::schedule);
    CallAdmission admission =
        new CallAdmission(
            options.inFlight().maxRequests(), options.inFlight().maxWatches(), memory);
    memory.add(admission, responses);
    ClientConnections connections = new ClientConnections(vertx, idleMillis);
    EncodedEvents encoded = new EncodedEvents(responses, tidying::schedule);
    replica.answerProbes();
    tidying.handler(
        () -> {
          encoded.clear();
          responses.check(System.nanoTime());
        });
    return new EventLoopState(
        vertx,
        options,
        replica,
        admission,
        responses,
        encoded,
        connections,
        new OpenStreams(memory.streams.used, memory.streams.max, memory.loops));
  }

  /** Puts a new connection under the limits. Call this before its first request. */
  public void connected(HttpConnection connection) {
    streams.watch(connection);
    connections.of(connection);
  }

  /** Ends the long calls and refuses new ones, so that their clients go on with another member. */
  public void stop() {
    admission.stop();
    connections.longCalls().forEach(InboundCall::serverStops);
  }

  /** Refuses a call for overload: {@code now}, or {@code later} if there are many refusals. */
  void refuseOverload(long millisMax, Runnable now, Runnable later) {
    long millis = admission().delayRefusal(System.nanoTime(), millisMax);
    if (millis == 0) {
      now.run();
      return;
    }
    vertx()
        .setTimer(
            millis,
            none -> {
              admission().delayEnded();
              later.run();
            });
  }
}
