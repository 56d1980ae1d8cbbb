package io.balsa.client.link.bus;

import io.balsa.client.ErrorKinds;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.RemoteLink;
import io.balsa.client.link.RepeatedCall;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.Problem;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;

/** One attempt at a request over the event bus. */
final class BusAttempt implements RepeatedCall.Attempted<JsonObject> {
  private final Promise<JsonObject> outcome = Promise.promise();

  /** Sends the request, after adding its operation and timeout to the options. */
  BusAttempt(
      Vertx vertx,
      String address,
      String op,
      JsonObject body,
      DeliveryOptions options,
      long limitMillis) {
    options
        .setSendTimeout(limitMillis)
        .addHeader(EventBusNames.OP, op)
        .addHeader(EventBusNames.TIMEOUT_MS, Long.toString(RemoteLink.memberMillis(limitMillis)));
    vertx
        .eventBus()
        .<JsonObject>request(address, body, options)
        .map(Message::body)
        .onSuccess(outcome::tryComplete)
        .onFailure(failure -> outcome.tryFail(new FaultException(fault(failure))));
  }

  private static Fault fault(Throwable failure) {
    if (!(failure instanceof ReplyException reply)) { // The event bus cannot take it.
      return Fault.refused(503, ErrorKinds.NOT_SENT, String.valueOf(failure.getMessage()));
    }
    return switch (reply.failureType()) {
      case NO_HANDLERS -> Fault.noMember("no member serves the event bus here");
      case RECIPIENT_FAILURE -> refused(reply);
      case TIMEOUT ->
          Fault.timeout("no member responded in time")
              .timedOut(limit -> "no member responded within " + limit);
      default -> Fault.timeout("no member responded in time");
    };
  }

  private static Fault refused(ReplyException reply) {
    try {
      return Fault.of(Problem.ofBusMessage(reply.failureCode(), reply.getMessage()));
    } catch (RuntimeException e) { // Not from a member of ours.
      return Fault.badAnswer(String.valueOf(reply.getMessage()));
    }
  }

  @Override
  public Future<JsonObject> outcome() {
    return outcome.future();
  }

  @Override
  public void close() {
    outcome.tryFail(new FaultException(Fault.closed(true)));
  }
}
