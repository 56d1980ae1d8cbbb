package io.balsa.api.etcd.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.balsa.data.ProtoWriter;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.streams.ReadStream;

/**
 * A streaming call, over gRPC ({@link GrpcStream}) or as JSON ({@link JsonStream}): messages in
 * both directions until one side ends it. It counts as a watch for as long as it lasts.
 *
 * <p>Memory is bounded in both directions. At most {@link #OUT_BYTES_MAX} wait for the socket, and
 * only while {@link LongCalls} has room for all its calls. While there is no room, no message of
 * the client is taken. What the client has sent and was not taken yet counts as held.
 */
public abstract class StreamCall extends EtcdCall {
  private static final int OUT_BYTES_MAX = 64 << 10;
  private static final int OUT_BYTES_MIN = 8 << 10; // Up to here a message counts as short.
  private static final int FIRST_BYTES_MAX = 32 << 10; // The same if nothing waits.
  private static final long HTTP2_NO_ERROR = 0;
  private static final long NO_TIMER = -1; // Vert.x counts from 0.

  /** What is still to come from the client. */
  private enum Input {
    /** More bytes may arrive. */
    OPEN,
    /** All bytes have arrived; some messages may have yet to be taken. */
    ARRIVED,
    /** All messages were taken, and the session knows that there are no more. */
    DONE
  }

  private final LongCalls streams;
  private final ReadStream<Buffer> in;
  private StreamMethod.Session session; // Null until the replica has answered once.
  private Input input = Input.OPEN;
  private Buffer out = Buffer.buffer(0);
  private long waitingBytes; // Given to the socket, which has not taken them yet.
  private long tookNanos; // When the socket last took bytes, or was given some while idle.
  private long deadline = NO_TIMER;
  private boolean isWriteScheduled;
  private boolean isWithinMessage;
  private boolean isTaking; // A message is being taken, which may call back.

  /**
   * A call that has yet to begin.
   *
   * @param in what the client sends
   */
  StreamCall(
      EventLoopState loop, LongCalls streams, HttpServerRequest request, ReadStream<Buffer> in) {
    super(loop, request);
    this.streams = streams;
    this.in = in;
  }

  // ---- What differs between gRPC and JSON

  /** The client's next message; null if it has not arrived completely. */
  abstract byte[] poll();

  /** The message of a client that sent none where one is needed. */
  public abstract byte[] missingMessage();

  /** Appends a message in its frame. */
  abstract void append(Buffer out, ProtoWriter message);

  /**
   * Appends a piece of a message.
   *
   * @param piece the first has all other fields; each has some elements of the last, repeated field
   * @param length of the whole message with the first piece, 0 with the others
   */
  abstract void appendPiece(Buffer out, ProtoWriter piece, int length, boolean isLast);

  /** Sets the headers of the response, if they are not sent yet. */
  abstract void head();

  /**
   * Ends the response.
   *
   * @param rest messages to send before the end
   * @param status null for success
   */
  abstract Future<Void> end(Buffer rest, StatusException status);

  /** After how many milliseconds the client wants the call to end; 0 for never. */
  long wantedMillis() {
    return 0;
  }

  /** Sends bytes; completes when the socket has taken them. */
  Future<Void> write(Buffer part) {
    return response.write(part);
  }

  /** Does a step when the client is gone. */
  void whenGone(Runnable step) {
    response.closeHandler(none -> step.run());
    response.exceptionHandler(failure -> step.run());
  }

  /** Drops what the client still sends. */
  void ignoreInput() {
    request.handler(null).resume();
  }

  // ---- For methods

  /** Whether a short message may be sent now. */
  public final boolean hasRoom() {
    return hasRoomFor(0);
  }

  /**
   * Whether a message of about that length may be sent now. If not, {@link
   * StreamMethod.Session#write} is called when it may be.
   */
  public final boolean hasRoomFor(long bytes) {
    long own = out.length() + waitingBytes;
    return !isClosed()
        && own < OUT_BYTES_MAX
        && (own + bytes == 0
            || streams.hasRoomFor(
                this, own, own + bytes <= (own == 0 ? FIRST_BYTES_MAX : OUT_BYTES_MIN)));
  }

  /** Sends a message. Without effect if the call has ended. */
  public final void send(ProtoWriter message) {
    if (!isClosed()) {
      int before = out.length();
      append(out, message);
      streams.fill(out.length() - before);
      wake();
    }
  }

  /** Sends a piece of a message, see {@link #appendPiece}. Send nothing else before the last. */
  public final void sendPiece(ProtoWriter piece, int length, boolean isLast) {
    if (!isClosed()) {
      int before = out.length();
      appendPiece(out, piece, length, isLast);
      isWithinMessage = !isLast;
      streams.fill(out.length() - before);
      wake();
    }
  }

  /** Whether a message was begun and lacks its last piece. */
  public final boolean isWithinMessage() {
    return isWithinMessage;
  }

  /** Sends a message of the generated classes. */
  public final void send(Message message) {
    send(encode(message));
  }

  /** Lets {@link StreamMethod.Session#write} be called at the end of this turn. */
  public final void wake() {
    if (!isWriteScheduled && !isClosed()) {
      isWriteScheduled = true;
      loop.vertx()
          .runOnContext(
              none -> {
                isWriteScheduled = false;
                run(this::proceed);
              });
    }
  }

  /** Ends the call successfully. */
  public final void finish() {
    end(null);
  }

  @Override
  public final void fail(StatusException status) {
    end(status);
  }

  // ---- From the first byte to the last

  /** Serves the call. */
  public final void begin(StreamMethod method) {
    run(
        () -> {
          whenGone(this::gone);
          in.exceptionHandler(failure -> gone());
          in.handler(chunk -> run(() -> add(chunk)));
          in.endHandler(none -> run(this::arrived));
          enterWatch();
          streams.enter(this);
          long millis = wantedMillis();
          if (millis > 0) {
            deadline = loop.vertx().setTimer(millis, none -> fail(Errors.deadlineExceeded()));
          }
          credentials(); // Of the time when the call begins.
          if (awaitsContinue()) {
            inviteBody();
          }
          in.pause();
          askLeader(needsLeader(), () -> open(method));
        });
  }

  private void open(StreamMethod method) {
    session = method.open(this);
    takeMessages();
  }

  private void add(Buffer chunk) {
    if (!isClosed()) {
      holdSlow(chunk.length());
      append(chunk);
      takeMessages();
    }
  }

  private void arrived() {
    input = Input.ARRIVED;
    takeMessages();
  }

  private void takeMessages() {
    if (isClosed() || isTaking || session == null) {
      return;
    }
    isTaking = true;
    try {
      takeComplete();
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(e);
    } finally {
      isTaking = false;
    }
  }

  /** Takes the messages that have arrived completely, as far as there is room for answers. */
  private void takeComplete() throws InvalidProtocolBufferException {
    boolean hasTaken = false;
    boolean isBlocked = isBlocked();
    byte[] message = isBlocked ? null : poll();
    while (message != null) {
      hasTaken = true;
      session.take(message);
      if (isClosed()) {
        return;
      }
      isBlocked = isBlocked();
      message = isBlocked ? null : poll();
    }
    release(heldBytes() - unreadBytes());
    if (isBlocked || hasTaken || heldBytes() == 0) {
      stopReceiving();
    }
    if (isBlocked) {
      if (input == Input.OPEN) { // Else there is nothing to pause, and Vert.x refuses to.
        in.pause();
      }
    } else if (input == Input.OPEN) {
      if (heldBytes() > 0) { // However many bytes of a message arrive, it must be complete in time.
        startReceiving(System.nanoTime());
      }
      in.resume();
    } else if (heldBytes() > 0) {
      throw new StatusException(GrpcCode.UNKNOWN, "unexpected EOF");
    } else if (input == Input.ARRIVED) {
      input = Input.DONE;
      session.clientDone();
    }
  }

  private boolean isBlocked() {
    return !hasRoom() || session.isBusy();
  }

  private void proceed() {
    if (isClosed() || session == null) {
      return;
    }
    session.write();
    if (out.length() > 0 && !isClosed()) {
      head();
      Buffer part = out;
      out = Buffer.buffer(0);
      if (waitingBytes == 0) {
        tookNanos = System.nanoTime();
      }
      waitingBytes += part.length();
      write(part).onSuccess(none -> taken(part.length()));
    }
    takeMessages();
  }

  private void taken(int bytes) {
    if (!isClosed()) {
      tookNanos = System.nanoTime();
      waitingBytes -= bytes;
      streams.drain(bytes);
      run(this::proceed);
    }
  }

  /** Whether the client has taken all that was sent. */
  final boolean isDrained() {
    return out.length() + waitingBytes == 0;
  }

  /** For how long the client has taken nothing of what waits for it. */
  final long stuckNanos() {
    return waitingBytes == 0 ? 0 : System.nanoTime() - tookNanos;
  }

  /** Ends the call of a client that reads nothing, not even an error. */
  final void cutOff() {
    gone();
    abort();
  }

  private void end(StatusException status) {
    Buffer rest = out;
    if (!gone() || !canAnswer()) {
      return;
    }
    if (awaitsContinue()) {
      closeAfterAnswer();
    }
    // A client that does not even take the end must not hold its connection for ever.
    long timer = loop.vertx().setTimer(loop.options().timeouts().idleMillis(), none -> abort());
    end(rest, status)
        .onSuccess(none -> closeStream())
        .onComplete(ended -> loop.vertx().cancelTimer(timer));
    if (input == Input.OPEN) {
      ignoreInput();
    }
  }

  /** Stops reading: a stream that its client leaves open would count for ever. */
  private void closeStream() {
    if (request.version() == HttpVersion.HTTP_2 && !request.isEnded()) {
      response.reset(HTTP2_NO_ERROR); // RFC 9113 §8.1.
    }
  }

  /** Ends the account of the call; returns whether it was open until now. */
  private boolean gone() {
    if (!close()) {
      return false;
    }
    loop.vertx().cancelTimer(deadline);
    streams.leave(this);
    streams.drain(out.length() + waitingBytes);
    out = Buffer.buffer(0);
    if (session != null) {
      session.closed();
    }
    return true;
  }

  @Override
  protected final void late() {
    fail(new StatusException(GrpcCode.CANCELLED, "grpc: message not complete in time"));
  }
}
