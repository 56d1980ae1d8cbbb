package io.balsa.client.link.http;

import io.balsa.client.link.Fault;
import io.balsa.data.Endpoint;
import io.balsa.protocol.BatchJson;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The request that carries a batch. It hands each answer to its call as soon as the line is there,
 * and its own fault to all calls that have none. It is never repeated: the calls are.
 */
final class BatchAttempt extends Attempt<Void> {
  private static final long RESPONSE_BYTES_MAX = 8 << 20; // 128 results of machines take 5.4 MiB.
  // Not found, method not allowed, too large: from a member or a proxy, nothing was done.
  private static final Set<Integer> NOT_TAKEN = Set.of(404, 405, 413);

  private final Endpoint endpoint;
  private final List<CarriedAttempt> calls;
  private final List<CarriedAttempt> sent = new ArrayList<>();
  private final Consumer<MultiMap> onHeaders;
  private boolean isBatchResponse;
  private boolean isRejected;
  private int lineStart;
  private int scanned;

  /**
   * Not started yet.
   *
   * @param onHeaders takes those of a member's answer to the batch
   */
  BatchAttempt(
      Vertx vertx,
      Endpoint endpoint,
      long limitMillis,
      List<CarriedAttempt> calls,
      Consumer<MultiMap> onHeaders) {
    super(vertx, endpoint, limitMillis);
    this.endpoint = endpoint;
    this.calls = calls;
    this.onHeaders = onHeaders;
  }

  /** The calls that still wait: one that has ended as not sent must not be sent after all. */
  Buffer body() {
    Buffer body = Buffer.buffer();
    for (CarriedAttempt call : calls) {
      if (call.isWaiting()) {
        call.board(this, body);
        sent.add(call);
      }
    }
    return body;
  }

  /** Whether the endpoint has said that it does not take such a request. */
  boolean isRejected() {
    return isRejected;
  }

  @Override
  void answered(HttpClientRequest request, HttpClientResponse response) {
    String type = response.getHeader(HttpHeaders.CONTENT_TYPE);
    isBatchResponse =
        response.statusCode() == 200 && type != null && type.startsWith(BatchJson.CONTENT_TYPE);
    isRejected = NOT_TAKEN.contains(response.statusCode());
    if (isBatchResponse) {
      onHeaders.accept(response.headers());
    }
    collect(response);
  }

  @Override
  Fault checkLength(long bytes) {
    return bytes > RESPONSE_BYTES_MAX
        ? Fault.badAnswer(endpoint + ": response larger than " + RESPONSE_BYTES_MAX + " B")
        : null;
  }

  @Override
  void received(Buffer body) {
    for (; isBatchResponse && scanned < body.length(); scanned++) {
      if (body.getByte(scanned) == '\n') {
        deliver(body.slice(lineStart, scanned));
        lineStart = scanned + 1;
      }
    }
  }

  private void deliver(Buffer line) {
    BatchJson.Answer answer;
    CarriedAttempt call;
    try {
      answer = BatchJson.answer(line);
      call = sent.get(answer.call());
    } catch (RuntimeException e) { // Not JSON, or fields that are missing or of other types.
      isBatchResponse = false;
      fail(Fault.badAnswer(endpoint + ": malformed response: " + Fault.reason(e)));
      return;
    }
    if (answer.result() != null) {
      call.succeed(answer.result());
    } else if (answer.problem() != null) {
      call.fail(Fault.of(answer.problem()));
    } else {
      call.sendAlone();
    }
  }

  @Override
  void read(HttpAnswer reply) {
    if (!isBatchResponse) {
      fail(reply.fault());
    } else if (sent.stream().anyMatch(CarriedAttempt::isWaiting)) {
      fail(Fault.badAnswer(endpoint + ": the response to a batch lacks an answer"));
    } else {
      succeed(null);
    }
  }

  /** Settles the calls without an answer after the batch has failed. */
  void passOn(Fault fault) {
    for (CarriedAttempt call : calls) {
      if (isRejected) {
        call.sendAlone();
      } else {
        call.fail(fault);
      }
    }
  }
}
