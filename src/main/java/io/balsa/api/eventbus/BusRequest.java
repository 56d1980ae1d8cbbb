package io.balsa.api.eventbus;

import io.balsa.protocol.BusBodies;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.Fields;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request on the event bus: its headers, its body, and the way to fail it. */
record BusRequest(Message<Object> message) {
  private static final Logger LOG = LoggerFactory.getLogger(BusRequest.class);
  private static final int MESSAGE_BYTES = 1 << 10;

  /** The name of the operation. */
  String op() {
    String op = header(EventBusNames.OP);
    if (op == null) {
      throw ProblemException.invalid("header op: missing");
    }
    return op;
  }

  boolean isLockWait() {
    return RequestKind.LOCK_WAIT.busName().equals(message.headers().get(EventBusNames.OP));
  }

  /** How long the request waits; {@code most} if it does not say, or says more. */
  long timeoutMillis(long most) {
    String text = header(EventBusNames.TIMEOUT_MS);
    return text == null
        ? most
        : Math.min(most, Fields.wholeNumber("header timeoutMs", text, 1, Long.MAX_VALUE));
  }

  /**
   * Returns a number for the sender, or 0 if the sender does not name itself. Two names with the
   * same hash only share their turns.
   */
  long client() {
    String name = header(EventBusNames.CLIENT);
    return name == null ? 0 : Integer.toUnsignedLong(name.hashCode()) + 1;
  }

  /** The token of a user; null for none. */
  String token() {
    String token = header(EventBusNames.TOKEN);
    return token == null ? header("Authorization") : token;
  }

  private String header(String name) {
    List<String> values = message.headers().getAll(name);
    if (values.size() > 1) {
      throw ProblemException.invalid("header " + name + ": given more than once");
    }
    return values.isEmpty() ? null : values.get(0);
  }

  /** The fields of the body. */
  Fields fields() {
    Object body = message.body();
    if (body instanceof JsonObject json) {
      return Fields.of(json);
    }
    throw ProblemException.invalid(
        body == null
            ? "body: missing, expected a JsonObject"
            : "body: found a " + body.getClass().getSimpleName() + ", expected a JsonObject");
  }

  /**
   * About the heap of the message, and of the request that is decoded from it.
   *
   * @throws ProblemException if the body is nested deeper than one over HTTP may be
   */
  long heapBytes() {
    return MESSAGE_BYTES + 2 * BusBodies.bytes(message.body());
  }

  /** Tells the requester why nothing was done, or that the outcome is unknown. */
  void fail(Problem problem) {
    message.fail(problem.status(), problem.toBusMessage());
  }

  /** Runs a step of the handling; a failure becomes the answer. */
  void run(Runnable step) {
    try {
      step.run();
    } catch (ProblemException e) {
      fail(e.problem());
    } catch (RuntimeException e) { // A defect of ours.
      LOG.error("event bus: request failed address={}", message.address(), e);
      fail(Problem.internalAfterCall());
    } catch (Error e) {
      fail(Problem.internalAfterCall());
      throw e;
    }
  }
}
