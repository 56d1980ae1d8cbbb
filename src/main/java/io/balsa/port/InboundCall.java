package io.balsa.port;

import static io.balsa.port.netty.OpenStreams.STREAM_BYTES;

import io.balsa.data.KeyProof;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.port.netty.ConnectionMemory;
import io.balsa.port.netty.ReceiveWindows;
import io.balsa.port.netty.RequestHead;
import io.balsa.port.netty.SecretClients;
import io.balsa.port.netty.WriteBursts;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;

/**
 * One call of a client, from its first byte to its end, and its account: its place in the {@link
 * CallAdmission}, the bytes that it holds, and the time for which it has waited for its client. The
 * account is closed once, whichever way the call ends. The package description shows the states.
 *
 * <p>Confined to the event loop of its connection. A subclass knows one protocol: how a request is
 * read and how an answer is written.
 */
public abstract class InboundCall {
  private static final long HTTP2_CANCEL = 8; // RFC 9113 §7.
  private static final int PART_BYTES_MIN = 256 << 10;
  private static final int PARTS_MAX = 64;

  private enum State {
    ARRIVED,
    REQUEST,
    WATCH,
    CLOSED
  }

  /** What the call waits for, under the idle timeout. */
  private enum Awaited {
    NOTHING,
    REST_OF_REQUEST,
    READ_OF_ANSWER
  }

  protected final EventLoopState loop;
  protected final HttpServerRequest request;
  protected final HttpServerResponse response;
  private final ClientConnection client;
  private final UnreadBody body = new UnreadBody();
  private final int headBytes; // Beyond those of an ordinary request.
  private State state = State.ARRIVED;
  private long heldBytes;
  private long copiedBytes; // Included in heldBytes; a long call keeps them.
  private long keptBytes; // Of a long call's request.
  private long slowBytes; // Included in heldBytes: the rest of the request has yet to arrive.
  private long answerBytes; // Held in the ResponsePool until the call is over.
  private BodyCredit credit; // Null unless a large body has begun to arrive over HTTP/2.
  private WriteBursts bursts; // Null until a part of the answer is sent.
  private Awaited awaited = Awaited.NOTHING;
  private long awaitedSinceNanos;
  private Runnable atEnd; // Null for none.
  private boolean isWrite;
  private boolean invited; // The client was sent 100 (Continue).

  protected InboundCall(EventLoopState loop, HttpServerRequest request) {
    this.loop = loop;
    this.request = request;
    this.response = request.response();
    this.client = loop.connections().of(request.connection());
    this.headBytes = RequestHead.extraBytes(request);
    client.begin();
    if (headBytes > 0 && !ConnectionMemory.tryKeepHead(request, headBytes)) {
      closeAfterAnswer();
    }
  }

  /** The connection of the client. */
  public final ClientConnection client() {
    return client;
  }

  /**
   * The user of a token, or else of the client certificate if clients must have one. As in etcd,
   * the certificate alone is enough for gRPC. Other requests need a {@link KeyProof}. A client with
   * the cluster secret could act as a member, and so is trusted like one.
   *
   * @param token null if the request has none
   */
  protected final Credentials identify(String token, boolean isGrpc) {
    if (hasClusterSecret(request)) {
      return Credentials.TRUSTED;
    }
    if (token != null
        || !request.isSSL()
        || loop.options().tls().getClientAuth() != ClientAuth.REQUIRED) {
      return loop.options().credentials(token);
    }
    return isGrpc || client.isProvenBy(request.getHeader(KeyProof.HEADER))
        ? client.certified()
        : Credentials.NOBODY;
  }

  /** Whether a request came to the peer port, on a connection that has proved the secret. */
  public static boolean hasClusterSecret(HttpServerRequest request) {
    return SecretClients.hasProved(request);
  }

  /** Whether a request is gRPC, which only HTTP/2 can carry. */
  public static boolean isGrpc(HttpServerRequest request) {
    String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
    return type != null
        && type.startsWith("application/grpc")
        && !type.startsWith("application/grpc-web")
        && request.version() == HttpVersion.HTTP_2;
  }

  /** What the call shares with the others on its event loop. */
  public final EventLoopState loop() {
    return loop;
  }

  /**
   * An exception for the log. Its message may contain a key or value of a user, and is left out.
   */
  public static RuntimeException withoutMessage(RuntimeException e) {
    RuntimeException bare = new RuntimeException(e.getClass().getName());
    bare.setStackTrace(e.getStackTrace());
    return bare;
  }

  // ---- The account

  /**
   * Counts the call as a request in flight.
   *
   * @throws io.balsa.protocol.ProblemException if there are too many
   */
  protected final void enter() {
    loop.admission().enterRequest(client.requests, STREAM_BYTES + headBytes);
    client.requests++;
    state = State.REQUEST;
  }

  /**
   * Makes this a long call, which counts as a watch. What it held as a request is released.
   *
   * @throws io.balsa.protocol.ProblemException if there are too many watches, or the server stops
   */
  public final void enterWatch() {
    loop.admission().enterLongCall(headBytes + copiedBytes);
    leave();
    keptBytes = headBytes + copiedBytes;
    state = State.WATCH;
    client.longCalls++;
    loop.connections().longCalls.add(this);
  }

  private void leave() {
    release(heldBytes);
    releaseCredit();
    if (state == State.REQUEST) {
      loop.admission().leaveRequest(STREAM_BYTES + headBytes);
      client.requests--;
    } else if (state == State.WATCH) {
      loop.admission().leaveLongCall(keptBytes);
      client.longCalls--;
      loop.connections().longCalls.remove(this);
    }
  }

  /** Ends a long call because the server stops. */
  protected void serverStops() {
    breakOff();
  }

  /** Lets a long call send something, several times within the idle timeout. */
  protected void keepAlive() {
    // Pings keep a connection of HTTP/2 open, and most long calls have messages of their own.
  }

  /** Asks the replica, in the turn of this client. A refusal is a reply like others. */
  protected final Future<Reply> askReplica(Request asked, long timeoutMillis, Credentials by) {
    if (Requests.writesKeys(asked) && !isWrite && !isClosed()) {
      isWrite = true;
      if (request.version() == HttpVersion.HTTP_2) {
        client.backlog(loop).add();
      }
    }
    return loop.replica().call(asked, timeoutMillis, by, client.number());
  }

  /** Whether the replica was asked to write keys: then only the replica may refuse the call. */
  protected final boolean isWrite() {
    return isWrite;
  }

  /** Holds bytes of the request until the call is closed. */
  protected final void hold(long bytes) {
    loop.admission().hold(bytes);
    heldBytes += bytes;
  }

  /**
   * Holds what a method has made of the request, such as a key from a name, until the call is
   * closed, also if it is a long call by then.
   *
   * @throws ProblemException if there is no room
   */
  public final void holdCopies(long bytes) {
    if (state == State.WATCH) {
      loop.admission().enterWatch(false, bytes);
      keptBytes += bytes;
    } else if (state == State.REQUEST) {
      hold(bytes);
      copiedBytes += bytes;
    }
  }

  /** Holds bytes of a request that is still arriving. */
  protected final void holdSlow(long bytes) {
    loop.admission().holdSlow(bytes);
    heldBytes += bytes;
    slowBytes += bytes;
  }

  /** How many bytes of the request are held. */
  protected final long heldBytes() {
    return heldBytes;
  }

  /** Releases bytes of the request, first those that count as slow. */
  protected final void release(long bytes) {
    long slow = Math.min(bytes, slowBytes);
    loop.admission().settleSlow(slow);
    loop.admission().release(bytes);
    slowBytes -= slow;
    heldBytes -= bytes;
  }

  /**
   * Starts the time in which the client must complete what it sends, or {@link #late} is called.
   */
  protected final void startReceiving(long sinceNanos) {
    if (awaited == Awaited.NOTHING) {
      await(Awaited.REST_OF_REQUEST, sinceNanos);
    }
  }

  /** The client owes nothing at the moment: what it sent is complete, or no longer awaited. */
  protected final void stopReceiving() {
    stopAwaiting(Awaited.REST_OF_REQUEST);
  }

  /** Aborts the call unless the client takes a write in time. One write at a time. */
  public final Future<Void> inTime(Future<Void> written) {
    await(Awaited.READ_OF_ANSWER, System.nanoTime());
    return written.andThen(none -> stopAwaiting(Awaited.READ_OF_ANSWER));
  }

  private void await(Awaited what, long sinceNanos) {
    awaited = what;
    awaitedSinceNanos = sinceNanos;
    loop.connections().awaitingClient.add(this);
  }

  private void stopAwaiting(Awaited what) {
    if (awaited == what) {
      awaited = Awaited.NOTHING;
      loop.connections().awaitingClient.remove(this);
    }
  }

  /** The whole request has arrived: what is held of it no longer depends on the client. */
  protected final void requestComplete() {
    stopReceiving();
    releaseCredit();
    loop.admission().settleSlow(slowBytes);
    slowBytes = 0;
  }

  final long awaitedSinceNanos() {
    return awaitedSinceNanos;
  }

  final void timeOut() {
    if (awaited == Awaited.REST_OF_REQUEST) {
      late();
    } else if (awaited == Awaited.READ_OF_ANSWER) {
      stopAwaiting(awaited);
      abort();
    }
  }

  /** The client did not complete its request in time. */
  protected abstract void late();

  /** Closes the call without a complete answer. A client that is still there is told so. */
  public abstract void breakOff();

  /**
   * Runs a step when the call is closed, after those given earlier, and closes the call if its
   * client disconnects.
   */
  public final void whenOver(Runnable step) {
    Runnable earlier = atEnd;
    atEnd =
        earlier == null
            ? step
            : () -> {
              earlier.run();
              step.run();
            };
    if (canAnswer()) {
      response.closeHandler(none -> breakOff());
    } else {
      breakOff();
    }
  }

  /**
   * Returns all that the call holds.
   *
   * @return whether the call was open until now
   */
  protected final boolean close() {
    if (state == State.CLOSED) {
      return false;
    }
    stopReceiving();
    leave();
    if (isWrite && request.version() == HttpVersion.HTTP_2) {
      client.backlog(loop).remove();
    }
    state = State.CLOSED;
    body.skip(body.length());
    loop.streams().keep(request, headBytes);
    client.end();
    if (atEnd != null) {
      atEnd.run();
      atEnd = null; // An unread response retains the call.
    }
    return true;
  }

  /** Whether the call has ended. */
  public final boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Whether the client can still be sent an answer. */
  protected boolean canAnswer() {
    return !response.closed() && !response.ended();
  }

  // ---- The body

  /** Adds a part of the body to the unread bytes. */
  protected final void append(Buffer part) {
    body.append(part);
  }

  /**
   * Lets the client send the rest of a large body in few round trips. Call this after each {@link
   * #append}, and only if the body is read as a whole at its end, without pausing the request.
   *
   * @param expectedBytes the length of the whole body, or its limit if the length is unknown
   */
  protected final void widenWindow(Buffer part, long expectedBytes) {
    if (body.length() < ReceiveWindows.STEP_BYTES
        || state != State.REQUEST
        || request.version() != HttpVersion.HTTP_2) {
      return;
    }
    if (credit == null) {
      credit = new BodyCredit(loop, client, request, awaitedSinceNanos);
    }
    credit.received(part.length(), body.length(), expectedBytes);
  }

  private void releaseCredit() {
    if (credit != null) {
      credit.release();
    }
  }

  protected final int unreadBytes() {
    return body.length();
  }

  /** The byte at an index, counted from the first unread byte. */
  protected final byte byteAt(int index) {
    return body.byteAt(index);
  }

  /** Four bytes at an index as an unsigned number. */
  protected final long numberAt(int index) {
    return body.numberAt(index);
  }

  /** Reads the next bytes. */
  protected final byte[] read(int count) {
    return body.read(count);
  }

  /** Drops the next bytes. */
  protected final void skip(int count) {
    body.skip(count);
  }

  /**
   * Whether the client waits for 100 (Continue) or a refusal before it sends the body ({@code
   * Expect: 100-continue}, RFC 9110 §10.1.1).
   */
  protected final boolean awaitsContinue() {
    if (invited) {
      return false;
    }
    String expect = request.getHeader(HttpHeaders.EXPECT);
    return expect != null
        && expect.equalsIgnoreCase("100-continue")
        && request.version() != HttpVersion.HTTP_1_0;
  }

  /** Lets a client that {@link #awaitsContinue} send the body. */
  protected final void inviteBody() {
    invited = true;
    response.writeContinue();
  }

  protected final boolean isInvited() {
    return invited;
  }

  // ---- The answer

  /**
   * Writes the refusal of a closed call, later if there are many.
   *
   * @param millisMax how long it may be delayed at most
   */
  protected final void refuseOverload(long millisMax, Runnable refusal) {
    loop.refuseOverload(
        millisMax,
        refusal,
        () -> {
          if (canAnswer()) {
            refusal.run();
          }
        });
  }

  /**
   * Ends the response with an answer that holds no bytes of the {@link ResponsePool}. A connection
   * of HTTP/1.1 serves its next request after that.
   *
   * @param answer null for none
   * @return completes when the socket has taken it
   */
  protected final Future<Void> endWith(Buffer answer) {
    if (answer != null) {
      loop.streams().keep(request, answer.length());
    }
    if (!response.writeQueueFull()) {
      return endNow(answer);
    }
    return Future.future(taken -> response.drainHandler(none -> endNow(answer).onComplete(taken)));
  }

  private Future<Void> endNow(Buffer answer) {
    return answer == null ? response.end() : response.end(answer);
  }

  /**
   * Writes a part of an answer; completes when the socket has taken it. A client that does not take
   * it in time is cut off.
   */
  protected final Future<Void> send(Buffer part) {
    if (bursts == null) {
      bursts = WriteBursts.of(request.connection());
    }
    return inTime(bursts.write(part.length(), () -> response.write(part)));
  }

  /**
   * Holds what an answer is made of in the {@link ResponsePool}, until the call is over. Further
   * calls add to it.
   *
   * @throws ProblemException if there is no room
   */
  public final void holdAnswer(long bytes) {
    if (!loop.responses().tryHoldMore(answerBytes, bytes)) {
      throw new ProblemException(
          Problem.tooManyRequests("other large responses are using the memory"));
    }
    answerBytes += bytes;
    whenOver(() -> loop.responses().releaseAnswer(bytes));
  }

  /**
   * Writes a long answer, which is held in the {@link ResponsePool} until the socket has taken it.
   * Only then is the response ended: otherwise a client that sent many requests and read no answer
   * would fill the memory.
   *
   * @param head sets the headers
   * @return false if there is no room; nothing was done then
   */
  protected final boolean tryEndHeld(Buffer answer, Runnable head) {
    int length = answer.length();
    if (!loop.responses().tryHoldAnswer(length)) {
      return false;
    }
    head.run();
    (request.version() == HttpVersion.HTTP_2 ? sendInParts(answer) : response.write(answer))
        .onComplete(none -> loop.responses().releaseAnswer(length))
        .onSuccess(none -> response.end());
    return true;
  }

  /**
   * Gives the client the time limit for each part. HTTP/1.1 does without: a connection on which
   * nothing moves is closed. Other calls may keep one of HTTP/2 busy.
   */
  private Future<Void> sendInParts(Buffer answer) {
    return sendFrom(answer, 0, Math.max(PART_BYTES_MIN, answer.length() / PARTS_MAX + 1));
  }

  private Future<Void> sendFrom(Buffer answer, int from, int partBytes) {
    int to = Math.min(answer.length(), from + partBytes);
    Future<Void> sent = send(to - from == answer.length() ? answer : answer.slice(from, to));
    return to == answer.length() ? sent : sent.compose(none -> sendFrom(answer, to, partBytes));
  }

  /**
   * Makes the answer to come the last of the connection. In HTTP/1.1 a body that was not read
   * cannot be told from the next request. In HTTP/2 each call has its own stream, which is enough.
   */
  protected final void closeAfterAnswer() {
    if (request.version() != HttpVersion.HTTP_2) {
      response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
      response.endHandler(none -> request.connection().close());
    }
  }

  /**
   * Ends the call in the middle, so that the client notices that the answer is not complete. In
   * HTTP/2 this ends one stream: other calls of the client use the same connection.
   */
  public void abort() {
    if (request.version() == HttpVersion.HTTP_2) {
      response.reset(HTTP2_CANCEL);
    } else {
      request.connection().close();
    }
  }
}
