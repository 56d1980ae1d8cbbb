package io.balsa.client.link.http;

import io.balsa.client.core.Backup;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Fault;
import io.balsa.data.Endpoint;
import io.balsa.net.ConnectFailure;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.JsonParser;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A backup that etcd's gateway streams, on one context. The connection is read only while a part is
 * awaited.
 */
final class HttpBackup implements Backup {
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
    JsonParser parser =
        JsonParser.newParser()
            .objectValueMode()
            .handler(message -> take(message.objectValue()))
            .exceptionHandler(
                cause -> fail(Fault.badAnswer(endpoint + " does not respond like a Balsa member")));
    response.exceptionHandler(this::broke);
    response.handler(
        chunk -> {
          parser.handle(chunk);
          deliver();
        });
    response.endHandler(
        none -> {
          parser.end();
          if (head.statusCode() == 200) {
            end(Future.succeededFuture());
          } else {
            fail(Fault.badAnswer(endpoint + " answers " + head.statusCode()));
          }
        });
  }

  private void take(JsonObject message) {
    JsonObject result = message.getJsonObject("result");
    if (result == null) {
      Fault fault = EtcdGateway.fault(message);
      fail(Fault.refused(fault.status(), fault.kind(), endpoint + ": " + fault.detail()));
    } else if (end == null) {
      parts.add(
          new Part(
              EtcdGateway.bytes(result, "blob"), EtcdGateway.number(result, "remaining_bytes")));
    }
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
