package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.kit.TempVertx;
import io.balsa.protocol.BatchJson;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which requests the client repeats after an HTTP/2 GOAWAY. With that frame, a server retires
 * a connection and names the last request that it accepted (RFC 9113 §8.7).
 */
@SuppressWarnings("deprecation") // Vert.x has no other way to name the last stream.
class GoAwayTest {
  private static final Handler<HttpServerRequest> NOT_TAKEN =
      request -> request.connection().goAway(0, Math.max(0, (int) request.streamId() - 2));

  @TempVertx private static Vertx vertx;
  private TestServer server;
  private HttpLink link;

  @AfterEach
  void close() {
    await(link.close());
    server.close();
  }

  private void connect(TestServer started) {
    server = started;
    link = new HttpLink(vertx, new BalsaClientOptions().setEndpoints(List.of(server.url())));
  }

  private static <T> Future<T> onLoop(Supplier<Future<T>> call) {
    Promise<T> result = Promise.promise();
    vertx.runOnContext(none -> call.get().onComplete(result));
    return result.future();
  }

  /** Sends a put without an idempotency key. */
  private Future<PutResult> put() {
    return onLoop(
        () -> link.send(LinkCalls.put(Buffer.buffer("k"), Buffer.buffer("v"), new PutOptions())));
  }

  private Endpoint endpoint() {
    return Endpoint.parse(server.url()).orElseThrow();
  }

  @Test
  void aWriteAboveTheLastStreamIsRepeated() {
    connect(new TestServer(vertx, NOT_TAKEN, TestServer.WRITTEN));

    assertThat(await(put()).revision()).isEqualTo(12);
    assertThat(server.requests).hasSize(2);
  }

  @Test
  void theSecondGoAwayOfAGracefulShutdownCounts() {
    Handler<HttpServerRequest> graceful =
        request -> {
          request.connection().goAway(0, Integer.MAX_VALUE);
          NOT_TAKEN.handle(request);
        };
    connect(new TestServer(vertx, graceful, TestServer.WRITTEN));

    assertThat(await(put()).revision()).isEqualTo(12);
  }

  @Test
  void aWriteOnTheLastStreamMayHaveBeenApplied() {
    Handler<HttpServerRequest> taken =
        request -> {
          request.connection().goAway(0, (int) request.streamId());
          request.response().reset(Attempt.CANCEL);
        };
    connect(new TestServer(vertx, taken, TestServer.WRITTEN));

    assertThat(failure(put())).isInstanceOf(OutcomeUnknownException.class);
    assertThat(server.requests).hasSize(1);
  }

  @Test
  void aWriteOnARefusedStreamMayHaveBeenApplied() {
    int refusedStream = 7;
    connect(
        new TestServer(
            vertx, request -> request.response().reset(refusedStream), TestServer.WRITTEN));

    assertThat(failure(put())).isInstanceOf(OutcomeUnknownException.class);
    assertThat(server.requests).hasSize(1);
  }

  @Test
  void theWritesOfABatchAreRepeated() {
    AtomicInteger batches = new AtomicInteger();
    connect(
        new TestServer(
            vertx,
            request -> {
              if (!request.path().equals(BatchJson.PATH)) {
                TestServer.WRITTEN.handle(request);
              } else if (server.bodies.get(request).isEmpty()) {
                TestServer.binaryResponse(request).end();
              } else {
                batches.incrementAndGet();
                NOT_TAKEN.handle(request);
              }
            }));
    server.takesBatches = true;

    until(
        () -> {
          assertThat(await(put()).revision()).isEqualTo(12);
          return batches.get() > 0;
        });
  }

  @Test
  void aQuestionToOneMemberIsRepeated() {
    connect(new TestServer(vertx, NOT_TAKEN, TestServer.WRITTEN));

    assertThat(await(onLoop(() -> link.httpInspector().get(endpoint(), "/v1/status", null))).isOk())
        .isTrue();
  }

  @Test
  void aRequestThatGotItsConnectionBeforeTheGoAwayIsNotSent() {
    connect(new TestServer(vertx, TestServer.SILENT));
    Ask ask = new Ask(HttpMethod.POST, "/");
    Supplier<Future<HttpClientRequest>> open =
        () -> link.connections.request(Traffic.REQUEST, endpoint(), ask, "/", 5_000);
    HttpClientRequest first = await(onLoop(open));
    first.end();
    HttpClientRequest late = await(onLoop(open));
    Promise<Void> retired = Promise.promise();
    late.connection().goAwayHandler(frame -> retired.complete());
    until(() -> server.requests.size() == 1);
    server.requests.get(0).connection().goAway(0, 1);
    await(retired.future());

    Throwable failure =
        failure(
            onLoop(
                () ->
                    link.attempt(endpoint(), 5_000, false, reply -> reply)
                        .start(Future.succeededFuture(late), null)
                        .outcome()));

    assertThat(((FaultException) failure).fault().certainty()).isEqualTo(Fault.Certainty.NOT_SENT);
  }
}
