package io.balsa.client.link.http;

import io.balsa.client.link.Fault;
import io.balsa.data.Endpoint;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The request that carries a batch. It hands each answer to its call as soon as it has arrived, and
 * its own fault to all calls that have none. It is never repeated: the calls are.
 */
final class BatchAttempt extends Attempt<Void> {
  // A member sends at most 8 MiB of values, and 128 results of machines take 5.4 MiB.
  private static final long RESPONSE_BYTES_MAX = 16 << 20;
  // After these statuses, from a member or a proxy, nothing was done.
  private static final Set<Integer> NOT_TAKEN = Set.of(400, 404, 405, 413, 415);

  private final Endpoint endpoint;
  private final List<CarriedAttempt> calls;
  private final List<CarriedAttempt> sent = new ArrayList<>();
  private final Consumer<MultiMap> onHeaders;
  private boolean isBatchResponse;
  private boolean isRejected;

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
    List<ByteBuffer> body = new ArrayList<>();
    for (CarriedAttempt call : calls) {
      if (call.isWaiting()) {
        call.board(this, body);
        sent.add(call);
      }
    }
    return JoinedBuffers.of(body);
  }

  /** Whether the endpoint has said that it does not take such a request. */
  boolean isRejected() {
    return isRejected;
  }

  @Override
  void answered(HttpClientRequest request, HttpClientResponse response) {
    String type = response.getHeader(HttpHeaders.CONTENT_TYPE);
    isBatchResponse = response.statusCode() == 200 && BinaryJson.isMediaType(type);
    isRejected = NOT_TAKEN.contains(response.statusCode());
    if (response.statusCode() == 200 && DocumentFormat.JSON.sequenceType().equals(type)) {
      fail(Fault.badAnswer(HttpAnswer.notBinary(endpoint, type)));
      return;
    }
    if (!isBatchResponse) {
      collect(response);
      return;
    }
    onHeaders.accept(response.headers());
    BinaryDocumentParser parser = new BinaryDocumentParser();
    collect(response, chunk -> take(chunk, parser), Buffer::buffer);
  }

  @Override
  Fault checkLength(long bytes) {
    return bytes > RESPONSE_BYTES_MAX
        ? Fault.badAnswer(endpoint + ": response larger than " + RESPONSE_BYTES_MAX + " B")
        : null;
  }

  private void take(Buffer chunk, BinaryDocumentParser parser) {
    try {
      parser.feed(chunk);
      for (BinaryDocumentParser.Document next = parser.next(); next != null; next = parser.next()) {
        deliver(BatchJson.answer(next.fields()));
      }
    } catch (RuntimeException e) { // Not a document, or fields that are missing or of other types.
      fail(Fault.badAnswer(endpoint + ": malformed response: " + Fault.reason(e)));
    }
  }

  private void deliver(BatchJson.Answer answer) {
    CarriedAttempt call = sent.get(answer.call());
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
