package io.balsa.client.link.http;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.AttemptTimer;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.Transfer;
import io.balsa.data.Endpoint;
import io.balsa.port.netty.Http2Channel;
import io.balsa.port.netty.JoinedBuffers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** One attempt at a request, on the context on which it is started. Its failure is a fault. */
abstract class Attempt<T> implements HttpAttempt<T> {
  static final long ANSWER_BYTES_MAX = 256 << 20;
  static final long CANCEL = 8; // RFC 9113 §7.
  // A larger request is written in parts, to observe its progress. A part takes 1 s at 1 Mbit/s.
  private static final int PART_BYTES = 128 << 10;

  private final Vertx vertx;
  private final Endpoint endpoint;
  private final long limitMillis;
  private final Promise<T> outcome = Promise.promise();
  private final Transfer transfer = new Transfer();
  private final AttemptTimer timer;
  private HttpClientRequest request; // Null as long as nothing was sent that could be done.
  private boolean whole; // The answer is there, up to its end.
  private boolean settled;
  private Ask.Fallback fallback; // Null if there is none, or it has been used.
  private Function<Ask, Future<HttpClientRequest>> openFallback;

  Attempt(Vertx vertx, Endpoint endpoint, long limitMillis) {
    this.vertx = vertx;
    this.endpoint = endpoint;
    this.limitMillis = limitMillis;
    this.timer = new AttemptTimer(limitMillis);
  }

  /** Takes the head of an answer, and may {@link #collect} the rest. */
  abstract void answered(HttpClientRequest sent, HttpClientResponse response);

  @Override
  public final void extendUntil(Deadline deadline) {
    timer.extendUntil(deadline);
  }

  @Override
  public final Transfer transfer() {
    return transfer;
  }

  /**
   * Sends another request within the same time limit, if the first one is refused. Null is none.
   */
  final Attempt<T> orElse(Ask.Fallback other, Function<Ask, Future<HttpClientRequest>> open) {
    fallback = other;
    openFallback = open;
    return this;
  }

  /** Sends the request when there is a connection for it. */
  final Attempt<T> start(Future<HttpClientRequest> connected, Buffer body) {
    return startLazily(connected, () -> body);
  }

  /** The same with a body that is made only when it is sent. */
  final Attempt<T> startLazily(Future<HttpClientRequest> connected, Supplier<Buffer> body) {
    timer.start(VertxScheduler.current(vertx), transfer, this::late);
    connected.onComplete(result -> connected(result, body));
    return this;
  }

  @Override
  public final Future<T> outcome() {
    return outcome.future();
  }

  /** Ends the attempt, if it has not ended. */
  @Override
  public final void close() {
    fail(Fault.closed(request != null));
  }

  @Override
  public final void abandon(Fault fault) {
    fail(fault);
  }

  @Override
  public final String token() {
    return request == null ? null : request.headers().get(HttpHeaders.AUTHORIZATION);
  }

  @Override
  public final HttpConnection connection() {
    return request == null ? null : request.connection();
  }

  private void connected(AsyncResult<HttpClientRequest> connected, Supplier<Buffer> content) {
    if (settled) {
      if (connected.succeeded()) {
        connected.result().reset(CANCEL);
      }
      return;
    }
    if (connected.failed()) {
      fail(unreachable(endpoint, connected.cause()));
      return;
    }
    request = connected.result();
    send(content.get())
        .onComplete(
            answer -> {
              if (answer.failed()) {
                fail(unanswered(answer.cause()));
              } else if (!settled) {
                answered(request, answer.result());
              }
            });
  }

  private Future<HttpClientResponse> send(Buffer body) {
    if (body == null) {
      return request.send();
    }
    if (body.length() <= PART_BYTES) {
      return request.send(body);
    }
    request.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()));
    for (int start = 0; start < body.length(); start += PART_BYTES) {
      Buffer part = body.slice(start, Math.min(start + PART_BYTES, body.length()));
      boolean isLast = start + part.length() == body.length();
      (isLast ? request.end(part) : request.write(part))
          .onSuccess(none -> transfer.sent(System.nanoTime()));
    }
    return request.response();
  }

  private void late() {
    fail(request == null ? late(endpoint, limitMillis, false) : unheard());
  }

  /** The fault if the request was sent, and the time is over. */
  Fault unheard() {
    return incomplete(limitMillis);
  }

  /** Returns the fault of a call in this request whose time is over, with the bytes received. */
  final Fault incomplete(long callLimitMillis) {
    long bytes = transfer.receivedBytes();
    if (bytes == 0) {
      return late(endpoint, callLimitMillis, true);
    }
    UnaryOperator<String> detail =
        limit ->
            endpoint
                + ": the response was incomplete after "
                + limit
                + ": received "
                + bytes
                + " B";
    return Fault.timeout(detail.apply(callLimitMillis + " ms"))
        .because(new TimeoutException())
        .timedOut(detail);
  }

  /** The fault of an attempt whose time is over. */
  static Fault late(Endpoint endpoint, long limitMillis, boolean isSent) {
    String missing = endpoint + (isSent ? ": no response within " : ": no connection within ");
    String detail = missing + limitMillis + " ms";
    Fault fault = isSent ? Fault.timeout(detail) : Fault.notSent(detail);
    return fault.because(new TimeoutException()).timedOut(limit -> missing + limit);
  }

  /** The fault of a request that got no connection, or no token. */
  static Fault unreachable(Endpoint endpoint, Throwable cause) {
    return cause instanceof FaultException told ? told.fault() : Fault.unreachable(endpoint, cause);
  }

  private Fault unanswered(Throwable cause) {
    if (Http2Channel.hasFoundNoStreamId(request)) { // Connections replaces the connection.
      return Fault.notSent(endpoint + ": the connection has used up its HTTP/2 stream IDs");
    }
    return Http2Channel.isAboveLastStream(request)
        ? Fault.notSent(endpoint + ": the server closed the connection before this request")
        : broken(cause);
  }

  /**
   * Also after a reset with REFUSED_STREAM, despite RFC 9113 §8.7: HAProxy sends that for a request
   * that it has passed on, if the member then closes without an answer.
   */
  private Fault broken(Throwable cause) {
    return Fault.lost(endpoint + ": " + Fault.reason(cause)).because(cause);
  }

  /** Reads the whole answer, or fails. */
  final void collect(HttpClientResponse response) {
    Buffer body = Buffer.buffer();
    collect(response, body::appendBuffer, () -> body);
  }

  /** Reads the whole answer without copying its chunks. The body is then read-only. */
  final void collectChunks(HttpClientResponse response) {
    List<Buffer> chunks = new ArrayList<>();
    collect(response, chunks::add, () -> JoinedBuffers.ofChunks(chunks));
  }

  /** Passes on each chunk of the answer, and at its end reads what {@code body} gives. */
  final void collect(HttpClientResponse response, Consumer<Buffer> add, Supplier<Buffer> body) {
    response.handler(
        chunk -> {
          transfer.received(chunk.length(), System.nanoTime());
          Fault tooLong = checkLength(transfer.receivedBytes());
          if (tooLong != null) {
            fail(tooLong);
          } else if (!settled) {
            add.accept(chunk);
          }
        });
    response.exceptionHandler(
        cause -> {
          if (response.request().equals(request)) { // A refused upload may still be reset.
            fail(broken(cause));
          }
        });
    response.endHandler(
        none -> {
          whole = true;
          if (!settled) {
            ended(new HttpAnswer(response.statusCode(), response.headers(), body.get()));
          }
        });
  }

  private void ended(HttpAnswer reply) {
    if (fallback == null || !fallback.isRefusal().test(reply)) {
      read(reply);
      return;
    }
    Ask other = fallback.ask().get();
    fallback = null;
    request = null;
    whole = false;
    openFallback.apply(other).onComplete(result -> connected(result, other::body));
  }

  /** The fault of an answer that has reached this length; null if it may go on. */
  Fault checkLength(long bytes) {
    return bytes > ANSWER_BYTES_MAX
        ? Fault.badAnswer(endpoint + ": response larger than " + ANSWER_BYTES_MAX + " B")
        : null;
  }

  /** Takes a whole answer. What is no result is a fault. */
  void read(HttpAnswer reply) {
    fail(reply.fault());
  }

  final void succeed(T result) {
    if (settle()) {
      outcome.complete(result);
    }
  }

  final void fail(Fault fault) {
    if (settle()) {
      // Vert.x has closed the stream of a failed response. A reset would free its slot twice.
      if (request != null && !whole && !request.response().failed()) {
        request.reset(CANCEL);
      }
      outcome.fail(new FaultException(fault));
    }
  }

  private boolean settle() {
    if (settled) {
      return false;
    }
    settled = true;
    timer.cancel();
    return true;
  }
}
