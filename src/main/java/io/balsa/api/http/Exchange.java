package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.internals.Contexts;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Once;
import io.balsa.port.EventLoopState;
import io.balsa.port.InboundCall;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.Fields;
import io.balsa.protocol.IdempotencyKey;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.MIMEHeader;
import io.vertx.ext.web.RoutingContext;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request of the {@code /v1} API and its answer. In all cases the client gets an answer or a
 * closed connection, and the request is counted in the metrics once.
 *
 * <p>A resource reads the query first, then the body, then calls the replica, then replies. All
 * steps may throw {@link ProblemException}.
 */
final class Exchange extends InboundCall implements LongAnswer.Call {
  static final CharSequence JSON = HttpHeaders.createOptimized("application/json");

  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
  private static final CharSequence RETRY_AFTER = HttpHeaders.createOptimized("Retry-After");
  private static final CharSequence RETRY_AFTER_SECONDS = HttpHeaders.createOptimized("1");
  private static final CharSequence LEADER = HttpHeaders.createOptimized(BatchJson.LEADER_HEADER);
  private static final int OK = 200;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int INTERNAL_ERROR = 500;
  private static final int SHORT_BODY_BYTES = 4 << 10;
  private static final long LINGER_MILLIS = 1_000;
  private static final int CLIENT_GONE = 499;
  private static final long HTTP2_NO_ERROR = 0; // RFC 9113 §8.1: answered before the body ended.

  private final RequestMetrics metrics;
  private final Route route;
  private final RoutingContext routing; // Null if the request is refused before it is routed.
  private final long startNanos = System.nanoTime();
  private Once once; // Null without an idempotency key.
  private boolean called; // The replica may have done what was asked.
  private Future<Void> answered; // Null until there is a whole answer.
  private Runnable onStop; // Null unless the answer is a stream.
  private boolean refusedTooMuch; // The rest of a refused body is not read any more.
  private boolean hasWriteFailed;
  private CharSequence partType = JSON;

  /**
   * An exchange that has just begun.
   *
   * @param routing null if the request is refused before it is routed
   */
  Exchange(
      EventLoopState loop,
      RequestMetrics metrics,
      HttpServerRequest request,
      Route route,
      RoutingContext routing) {
    super(loop, request);
    this.metrics = metrics;
    this.route = route;
    this.routing = routing;
  }

  /** The lease, member or health check that the path names; null if it names none. */
  String pathId() {
    return routing.pathParam("id");
  }

  /**
   * Returns the entry of the {@code Accept} header that asks for a binary media type, and marks the
   * response as depending on that header if there is one. Text is the default, so a wildcard or a
   * quality below 1 does not count.
   */
  Optional<MIMEHeader> accepted(String mediaType) {
    Optional<MIMEHeader> found;
    try {
      found =
          routing.parsedHeaders().accept().stream()
              .filter(type -> type.value().strip().equalsIgnoreCase(mediaType))
              .filter(type -> type.weight() >= 1)
              .findFirst();
    } catch (IndexOutOfBoundsException e) { // Vert.x throws it for a parameter with a lone quote.
      throw ProblemException.invalid(
          "Accept: found "
              + Problem.quote(request.getHeader(HttpHeaders.ACCEPT))
              + ", expected media types");
    }
    if (found.isPresent()) {
      response.putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT);
    }
    return found;
  }

  /** Returns the format in which the client wants the documents of the response. */
  DocumentFormat acceptedFormat() {
    return accepted(BinaryJson.MEDIA_TYPE).isPresent()
        ? DocumentFormat.BINARY
        : DocumentFormat.JSON;
  }

  String path() {
    return request.path();
  }

  HttpMethod method() {
    return request.method();
  }

  HttpServerRequest request() {
    return request;
  }

  HttpServerResponse response() {
    return response;
  }

  /** Runs a step of the handling; a failure becomes the answer. */
  void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failWith(e);
    } catch (Error e) {
      refuse(called ? Problem.internalAfterCall() : Problem.internal());
      throw e;
    }
  }

  /**
   * Runs work on a worker thread, and then the next step of the handling with its result. It avoids
   * the application's workers, which may all be waiting for a lock when an operator looks for it.
   */
  <T> void offload(Callable<T> work, Consumer<T> then) {
    Contexts.executeInInternalPool(loop.vertx().getOrCreateContext(), work)
        .onComplete(
            result -> run(() -> then.accept(result)),
            failure -> failWith(new IllegalStateException(failure)));
  }

  @Override
  public void failWith(RuntimeException thrown) {
    refuse(problemOf(thrown, called));
  }

  /** What the client is told of a failure. A fault of our own is logged. */
  Problem problemOf(RuntimeException thrown, boolean isAfterCall) {
    if (thrown instanceof ProblemException refusal) {
      return refusal.problem();
    }
    LOG.error(
        "request failed method={} route={}", method(), route.template(), withoutMessage(thrown));
    return isAfterCall ? Problem.internalAfterCall() : Problem.internal();
  }

  /**
   * Begins to serve the request.
   *
   * @throws ProblemException if too many requests are in flight, or if there is an idempotency key
   *     where it would have no effect
   */
  void begin() {
    if (route.isAdmitted()) {
      enter();
    }
    once = IdempotencyKey.of(request.headers());
    if (once != null && !route.writesKeys(method())) {
      throw IdempotencyKey.misplaced(once);
    }
  }

  /** The idempotency key of the request; null for none. */
  Once once() {
    return once;
  }

  /** Refuses a method that the resource does not have. */
  void refuseMethod(Collection<HttpMethod> allowed) {
    String methods = String.join(", ", allowed.stream().map(HttpMethod::name).toList());
    response.putHeader(HttpHeaders.ALLOW, methods);
    refuse(Problem.methodNotAllowed(method().name(), methods));
  }

  /** The query of a health check. */
  ProbeQuery probe() {
    return new ProbeQuery(request.query());
  }

  /** The query, which its reader ends. */
  Query query() {
    return Query.parse(request.query());
  }

  /** The query, which may have {@code known} parameters only. */
  Query query(List<String> known) {
    return Query.parse(request.query(), known);
  }

  /**
   * Reads the body.
   *
   * @param bytesMax a longer body is refused
   * @param what names the body in a refusal
   */
  void body(int bytesMax, String what, Consumer<Bytes> then) {
    body(bytesMax, what, /* isOptional= */ false, then);
  }

  /** The same, but an optional body that is missing counts as empty. */
  void body(int bytesMax, String what, boolean isOptional, Consumer<Bytes> then) {
    String declared = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    long length =
        declared == null ? 0 : Fields.wholeNumber("Content-Length", declared, 0, Long.MAX_VALUE);
    if (length > bytesMax) {
      throw tooLarge(what, bytesMax, Long.toString(length));
    }
    if (awaitsContinue()) {
      holdSlow(length); // Before the invitation: an invited body must not be refused.
      inviteBody();
    }
    startReceiving(startNanos);
    Body body = new Body(bytesMax, what, declared == null ? -1 : length, isOptional, then);
    request.handler(body::add);
    request.exceptionHandler(failure -> settle(CLIENT_GONE));
    request.endHandler(none -> body.end());
  }

  /** The user of the request. The token, if any, is in the header {@code Authorization}. */
  Credentials credentials() {
    return identify(request.getHeader(HttpHeaders.AUTHORIZATION), /* isGrpc= */ false);
  }

  /** Asks the replica; a refusal becomes the answer, a reply goes to {@code then}. */
  <T extends Reply> void call(Request asked, long timeoutMillis, Class<T> kind, Consumer<T> then) {
    called = true;
    askReplica(asked, timeoutMillis, credentials())
        .onSuccess(
            reply ->
                run(
                    () -> {
                      if (Requests.writesKeys(asked)) {
                        tellLeadership();
                      }
                      if (reply instanceof Reply.Refused refused) {
                        refuse(refused);
                      } else {
                        then.accept(kind.cast(reply));
                      }
                    }));
  }

  /** The calls of a batch go to the replica: from now on a failure leaves their outcome open. */
  void markCalled() {
    called = true;
  }

  /** Counts a call of a batch as if it had come alone; {@code kind} is null if it is not known. */
  void countCarried(RequestKind kind, int status) {
    metrics.record(
        kind == null ? route : Route.ofCarried(kind),
        kind == null ? method() : HttpMethod.valueOf(kind.method()),
        status,
        System.nanoTime() - startNanos);
  }

  /** Says whether this member was the leader at the replica's last reply. */
  void tellLeadership() {
    Answers.Header newest = loop.replica().header();
    if (newest != null && isOpen()) {
      response.putHeader(LEADER, Boolean.toString(newest.isLeader()));
    }
  }

  /** Whether the client is still connected and has no answer yet. */
  boolean isOpen() {
    return !isClosed() && canAnswer();
  }

  /** Answers with a body of bounded length. */
  void reply(int status, CharSequence contentType, Buffer body) {
    if (settle(status)) {
      write(status, contentType, body);
    }
  }

  private void write(int status, CharSequence contentType, Buffer body) {
    head(status, contentType, body);
    endShort(method() == HttpMethod.HEAD ? null : body);
  }

  /** Whether {@link #replyHeld} has room for so many bytes. If not, read the answer in parts. */
  boolean hasRoomFor(int bytes) {
    return !needsRoom(bytes) || loop.responses().hasRoomForAnswer(bytes);
  }

  private boolean needsRoom(int bytes) {
    return bytes >= LongAnswer.BYTES_MIN && method() != HttpMethod.HEAD && isOpen();
  }

  /** Answers with a body that counts among the answers until the socket has taken it. */
  void replyHeld(CharSequence contentType, Buffer body) {
    Runnable head =
        () -> {
          settle(OK);
          head(OK, contentType, body);
        };
    if (!needsRoom(body.length()) || !tryEndHeld(body, head)) {
      reply(OK, contentType, body);
    }
  }

  /**
   * The answer is a stream without an end. The metrics count it now.
   *
   * @param end ends it when the server stops
   */
  void stream(Runnable end) {
    onStop = end;
    metrics.record(route, method(), OK, System.nanoTime() - startNanos);
    response.exceptionHandler(failure -> settle(CLIENT_GONE));
  }

  @Override
  protected void serverStops() {
    if (onStop == null) {
      refuse(Problem.stopping(false));
    } else {
      onStop.run();
    }
  }

  /** Sets the content type of a response that is sent in parts. The default is JSON. */
  void setPartType(CharSequence contentType) {
    partType = contentType;
  }

  /** Sends a chunk, unless the resource has set the length and type of the whole response. */
  @Override
  public Future<Void> sendPart(Buffer part) {
    if (!response.headWritten() && !response.headers().contains(HttpHeaders.CONTENT_LENGTH)) {
      response.putHeader(HttpHeaders.CONTENT_TYPE, partType).setChunked(true);
    }
    if (method() != HttpMethod.HEAD) {
      return send(part).andThen(sent -> hasWriteFailed |= sent.failed());
    }
    replyEnd();
    return Future.succeededFuture();
  }

  @Override
  public void replyEnd() {
    if (settle(OK)) {
      response.end();
    }
  }

  @Override
  public void breakOff() {
    // A write to a client that has disconnected fails before Vert.x marks the response as closed.
    if (settle(response.closed() || hasWriteFailed ? CLIENT_GONE : INTERNAL_ERROR)) {
      abort();
    }
  }

  @Override
  public void refuse(Reply.Refused refused) {
    refuse(Problem.of(refused));
  }

  void head(int status, CharSequence contentType, Buffer body) {
    response
        .setStatusCode(status)
        .putHeader(HttpHeaders.CONTENT_TYPE, contentType)
        .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()));
  }

  void reply(int status, JsonText json) {
    reply(status, JSON, json.take());
  }

  /** An answer without a body. */
  void reply(int status) {
    if (settle(status)) {
      response.setStatusCode(status);
      endShort(null);
    }
  }

  private void endShort(Buffer body) {
    answered = endWith(body);
    if (refusedTooMuch) {
      resetOnceAnswered();
    }
  }

  void refuse(Problem problem) {
    if (response.headWritten()) {
      settle(INTERNAL_ERROR);
      abort(); // The client must notice that the answer is not complete.
      return;
    }
    if (!request.isEnded()) {
      discardBody();
    }
    if (isOpen() && (problem.status() == TOO_MANY_REQUESTS || problem.status() == 503)) {
      response.putHeader(RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    Buffer body = JsonText.of(problem::write);
    if (problem.status() != TOO_MANY_REQUESTS) {
      reply(problem.status(), Problem.CONTENT_TYPE, body);
    } else if (settle(TOO_MANY_REQUESTS)) {
      refuseOverload(Long.MAX_VALUE, () -> write(TOO_MANY_REQUESTS, Problem.CONTENT_TYPE, body));
    }
  }

  /**
   * Ends the request: counts it in the metrics and returns what it holds, once.
   *
   * @return whether an answer may be written now
   */
  boolean settle(int status) {
    if (!close()) {
      return false;
    }
    if (onStop == null) {
      metrics.record(route, method(), status, System.nanoTime() - startNanos);
    }
    return canAnswer();
  }

  @Override
  protected void late() {
    if (request.version() == HttpVersion.HTTP_2) {
      settle(REQUEST_TIMEOUT);
      abort();
      return;
    }
    closeAfterAnswer();
    refuse(
        Problem.tooSlow(
            "body: not complete within " + loop.options().timeouts().idleMillis() + " ms"));
  }

  /**
   * Reads the rest of a refused body, up to a limit, and drops it. A client that sends all before
   * it reads would otherwise see a reset connection instead of the answer.
   */
  private void discardBody() {
    if (awaitsContinue() && request.version() != HttpVersion.HTTP_2) {
      closeAfterAnswer();
      return;
    }
    long bytesMax = 4L * loop.options().request().maxBytes();
    if (request.version() != HttpVersion.HTTP_2 && mayExceed(bytesMax)) {
      // A client's pool must not reuse a connection that stopReading will abort.
      response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    long[] discarded = {0};
    request.handler(
        chunk -> {
          discarded[0] += chunk.length();
          if (discarded[0] > bytesMax && !refusedTooMuch) {
            stopReading();
          }
        });
    request.endHandler(null);
  }

  private boolean mayExceed(long bodyBytes) {
    String declared = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    return declared == null
        ? request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
        : !declared.matches("\\d{1,18}") || Long.parseLong(declared) > bodyBytes;
  }

  private void stopReading() {
    refusedTooMuch = true;
    request.pause(); // The client can send no more than its window.
    if (request.version() != HttpVersion.HTTP_2) {
      // A close fails the client's next write, and it would then drop the refusal unread.
      loop.vertx().setTimer(LINGER_MILLIS, _ -> abort());
    } else if (answered != null) {
      resetOnceAnswered();
    }
  }

  /** A reset drops what the stream has not sent yet, which may be the refusal. */
  private void resetOnceAnswered() {
    answered.onSuccess(none -> response.reset(HTTP2_NO_ERROR));
  }

  private ProblemException tooLarge(String what, int bytesMax, String found) {
    return new ProblemException(
        Problem.tooLarge(
            "body: " + what + " may have at most " + bytesMax + " bytes, but has " + found));
  }

  /** Collects the body. */
  private final class Body {
    private final int bytesMax;
    private final String what;
    private final long declared; // -1: the request has no Content-Length.
    private final boolean isOptional;
    private final Consumer<Bytes> then;

    Body(int bytesMax, String what, long declared, boolean isOptional, Consumer<Bytes> then) {
      this.bytesMax = bytesMax;
      this.what = what;
      this.declared = declared;
      this.isOptional = isOptional;
      this.then = then;
    }

    void add(Buffer chunk) {
      if (isClosed()) {
        return;
      }
      run(
          () -> {
            long size = (long) chunk.length() + unreadBytes();
            if (size > bytesMax) {
              skip(unreadBytes());
              throw tooLarge(what, bytesMax, "more");
            }
            if (!isInvited() && (size == declared || size <= SHORT_BODY_BYTES)) {
              hold(chunk.length()); // The last or a small chunk does not count as slow.
            } else if (!isInvited() || declared < 0) {
              holdSlow(chunk.length());
            }
            append(chunk);
            widenWindow(chunk, declared < 0 ? bytesMax : declared);
          });
    }

    void end() {
      run(
          () -> {
            requestComplete();
            if (unreadBytes() == 0 && declared < 0 && !isOptional && !endsByItself()) {
              throw ProblemException.invalid("body: missing, expected " + what);
            }
            then.accept(Bytes.wrap(read(unreadBytes())));
          });
    }

    /** Whether an empty body is clear without Content-Length. */
    private boolean endsByItself() {
      return request.version() == HttpVersion.HTTP_2
          || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
    }
  }
}
