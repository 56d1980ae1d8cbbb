package io.balsa.client.link.http;

import io.balsa.client.core.Backup;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Fault;
import io.balsa.data.Endpoint;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import io.balsa.net.ConnectFailure;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A backup that etcd's gateway streams, on one context. The connection is read only while a part is
 * awaited.
 */
final class HttpBackup implements Backup {
  // The field numbers of etcd's SnapshotResponse.
  private static final int REMAINING_BYTES = 2;
  private static final int BLOB = 3;

  private static final int OK = 200;
  private static final int ERROR_BYTES_MAX = 64 << 10;

  private final Vertx vertx;
  private final Endpoint endpoint;
  private final long idleMillis;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final HttpClientRequest request;
  private HttpClientResponse response; // Null until its headers have arrived.
  private Future<Part> end; // Null while more can come.
  private Promise<Part> awaited;
  private Scheduler.Pending idleTimer;

  /**
   * Sends the request.
   *
   * @param idleMillis the longest silence while a part is awaited
   */
  HttpBackup(Vertx vertx, Endpoint endpoint, HttpClientRequest request, Ask ask, long idleMillis) {
    this.vertx = vertx;
    this.endpoint = endpoint;
    this.request = request;
    this.idleMillis = idleMillis;
    request.send(ask.body()).onComplete(this::read, this::broke);
  }

  private void read(HttpClientResponse head) {
    response = head;
    response.exceptionHandler(this::broke);
    String type = response.getHeader(HttpHeaders.CONTENT_TYPE);
    if (BinaryJson.isMediaType(type)) {
      readDocuments();
    } else if (response.statusCode() != OK) {
      readError();
    } else if (type != null && type.startsWith(DocumentFormat.JSON.mediaType())) {
      fail(Fault.invalid(HttpAnswer.notBinary(endpoint, type)));
    } else {
      failAsUnreadable();
    }
  }

  private void readDocuments() {
    BinaryDocumentParser parser = new BinaryDocumentParser();
    response.handler(
        chunk -> {
          parser.feed(chunk);
          takeAll(parser);
          deliver();
        });
    response.endHandler(
        none -> {
          if (response.statusCode() == OK) {
            end(Future.succeededFuture());
          } else {
            fail(Fault.badAnswer(endpoint + " answers " + response.statusCode()));
          }
        });
  }

  /** Reads a refusal that precedes the stream, which is one document in JSON. */
  private void readError() {
    Buffer body = Buffer.buffer();
    response.handler(
        chunk -> {
          if (body.appendBuffer(chunk).length() > ERROR_BYTES_MAX) {
            failAsUnreadable();
          }
        });
    response.endHandler(
        none -> {
          try {
            refuse(new JsonObject(body));
          } catch (RuntimeException e) { // Not JSON, or not an error of Balsa.
            fail(Fault.badAnswer(endpoint + " answers " + response.statusCode()));
          }
        });
  }

  private void takeAll(BinaryDocumentParser parser) {
    try {
      for (BinaryDocumentParser.Document next = parser.next(); next != null; next = parser.next()) {
        take(next.fields());
      }
    } catch (MalformedException | RuntimeException e) {
      failAsUnreadable();
    }
  }

  private void failAsUnreadable() {
    fail(Fault.badAnswer(endpoint + " does not respond like a Balsa member"));
  }

  private void take(JsonObject message) throws MalformedException {
    Object result = message.getMap().get("result");
    if (result == null) {
      refuse(message);
    } else if (end == null) {
      parts.add(part((Buffer) result));
    }
  }

  private void refuse(JsonObject error) {
    Fault fault = EtcdGateway.fault(error);
    fail(Fault.refused(fault.status(), fault.kind(), endpoint + ": " + fault.detail()));
  }

  /** Reads etcd's {@code SnapshotResponse} as protobuf. */
  private static Part part(Buffer message) throws MalformedException {
    ProtoReader<Buffer> fields = BufferInput.reader(message, 0);
    Buffer blob = Buffer.buffer(0);
    long remainingBytes = 0;
    while (fields.next()) {
      switch (fields.field()) {
        case REMAINING_BYTES -> remainingBytes = fields.number();
        case BLOB -> blob = fields.bytes();
        default -> {}
      }
    }
    return new Part(blob, remainingBytes);
  }

  @Override
  public Future<Part> next() {
    awaited = Promise.promise();
    Future<Part> next = awaited.future();
    deliver();
    return next;
  }

  private void deliver() {
    if (idleTimer != null) {
      idleTimer.cancel();
    }
    if (awaited != null && (end != null || !parts.isEmpty())) {
      Promise<Part> promise = awaited;
      awaited = null;
      promise.handle(parts.isEmpty() ? end : Future.succeededFuture(parts.remove()));
    } else if (awaited != null) {
      idleTimer = VertxScheduler.current(vertx).after(idleMillis, this::silent);
      if (response != null) {
        response.resume();
      }
    } else if (end == null && response != null) {
      response.pause();
    }
  }

  private void silent() {
    fail(Fault.timeout(endpoint + " does not respond: nothing received for " + idleMillis + " ms"));
  }

  private void broke(Throwable cause) {
    fail(Fault.lost(endpoint + " " + ConnectFailure.phrase(cause, endpoint.tls())));
  }

  private void fail(Fault fault) {
    if (end == null) {
      end(Future.failedFuture(fault.asRefused()));
      request.reset(Attempt.CANCEL); // Vert.x 5.0 has no cancel().
    }
  }

  private void end(Future<Part> outcome) {
    if (end == null) {
      end = outcome;
      deliver();
    }
  }

  @Override
  public void close() {
    fail(Fault.closed(true));
  }
}
