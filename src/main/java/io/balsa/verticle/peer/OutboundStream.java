package io.balsa.verticle.peer;

import io.balsa.data.MalformedException;
import io.balsa.engine.ClusterVersion;
import io.balsa.net.ConnectFailure;
import io.balsa.net.ConnectFailure.Code;
import io.balsa.net.ForeignText;
import io.balsa.net.TlsFailure;
import io.balsa.wire.Frame;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.GoAway;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The client side of a stream to one member, on a connection of its own. It connects, performs the
 * handshake, is open, and ends once. It pings the peer, because TCP notices a peer that vanished
 * only after minutes.
 */
final class OutboundStream {
  /** The callbacks of the owner. None follows {@link #ended}. */
  interface Listener {
    /** The handshake succeeded: frames may be written. */
    void opened();

    /** A frame arrived after the handshake. */
    void received(Frame frame);

    /** The stream accepts frames again after {@link OutboundStream#isFull} was true. */
    void drained();

    /**
     * The stream has ended. Not called when the owner closes it.
     *
     * @param reason for the log
     */
    void ended(Cause cause, String reason);

    /** The peer has answered a ping. */
    default void pingAnswered(long roundTripNanos) {}

    /** Another cluster took the place of this member's. Followed by {@link #ended}. */
    default void replaced(long cluster) {}

    /** This member must never take part under its id again. Followed by {@link #ended}. */
    default void disqualified(String reason) {}

    /** Returns the cluster version that the process which answers must support. */
    default int clusterVersion() {
      return ClusterVersion.FIRST;
    }

    /** Whether the process that has answered belongs to this member's history. */
    default boolean accepts(Frame.Hello callee) {
      return true;
    }
  }

  /** Why a stream ended, and whether a new attempt can succeed. */
  enum Cause {
    /** The connection or the peer failed. */
    FAILURE,
    /** The connection was refused: no process listens at this address. */
    ABSENCE,
    /** The other end has closed a connection in plain text at once: it may expect TLS. */
    HANG_UP,
    /** The peer and this member are incompatible: a new attempt will hardly succeed. */
    REFUSAL,
    /** The cluster has removed this member: no new attempt will succeed. */
    REMOVAL;

    /** Whether the peer did not answer, and may do so at any time. */
    boolean isSilence() {
      return this == FAILURE || this == ABSENCE || this == HANG_UP;
    }
  }

  private final Vertx vertx;
  private final Dialer dialer;
  private final Frame.Hello hello;
  private final Listener listener;
  private final long timer;
  private HttpClientConnection connection;
  private GrpcClientRequest<Buffer, Buffer> request;
  private boolean answered; // Since the last run of the timer.
  private Frame.Hello peer; // Null until the handshake.
  private boolean isShutDown;
  private boolean over;
  private Code endCode = Code.OTHER;

  /** Starts to connect. The listener is never called from within the constructor. */
  OutboundStream(
      Vertx vertx,
      Dialer dialer,
      ServiceMethod<Buffer, Buffer> method,
      String url,
      Frame.Hello hello,
      long stallMillis,
      Listener listener) {
    this.vertx = vertx;
    this.dialer = dialer;
    this.hello = hello;
    this.listener = listener;
    this.answered = true;
    this.timer = vertx.setPeriodic(stallMillis, id -> checkAlive(stallMillis));
    vertx.runOnContext(none -> dialer.dial(url).onComplete(dialled -> connected(dialled, method)));
  }

  /** Whether frames may be written. */
  boolean isOpen() {
    return peer != null && !over;
  }

  /** The hello of the peer; null before {@link Listener#opened}. */
  Frame.Hello peer() {
    return peer;
  }

  /** Whether the peer has ended the open stream in order, as it does when it stops. */
  boolean isShutDown() {
    return isShutDown;
  }

  /** Returns the kind of failure that {@link Listener#ended} reports. */
  Code endCode() {
    return endCode;
  }

  /** Whether the owner should wait for {@link Listener#drained} before it writes more. */
  boolean isFull() {
    return request.writeQueueFull();
  }

  /** Writes a frame. The stream must be open. */
  void write(Buffer frame) {
    if (over) {
      return;
    }
    try {
      request.write(frame).onFailure(failure -> fail(Cause.FAILURE, "write failed", failure));
    } catch (IllegalStateException failedMeanwhile) {
      fail(Cause.FAILURE, "write failed", failedMeanwhile);
    }
  }

  /** Ends the stream and its connection. The listener is not called any more. */
  void close() {
    if (over) {
      return;
    }
    over = true;
    vertx.cancelTimer(timer);
    if (connection != null) {
      hangUp(connection);
    }
  }

  private void connected(
      AsyncResult<HttpClientConnection> dialled, ServiceMethod<Buffer, Buffer> method) {
    if (dialled.failed()) {
      fail(cause(dialled.cause()), "connect failed", dialled.cause());
      return;
    }
    connection = dialled.result();
    if (over) {
      hangUp(connection);
      return;
    }
    connection.closeHandler(none -> end(Cause.FAILURE, "connection closed"));
    connection.goAwayHandler(this::goAway);
    connection.exceptionHandler(failure -> fail(Cause.FAILURE, "connection failed", failure));
    GrpcClient.client(vertx, connection)
        .request(clientSide(method))
        .onFailure(failure -> fail(Cause.FAILURE, "request failed", failure))
        .onSuccess(this::greet);
  }

  /** Hangs up at once, because the peer's stop waits for that. */
  private void goAway(GoAway frame) {
    if (isOpen() && frame.getErrorCode() == 0) {
      isShutDown = true;
      end(Cause.FAILURE, "the peer has closed the connection");
    }
  }

  private void greet(GrpcClientRequest<Buffer, Buffer> stream) {
    if (over) {
      return;
    }
    request = stream;
    dialer.introduce(stream.headers());
    stream.exceptionHandler(failure -> fail(Cause.FAILURE, "stream failed", failure));
    stream.drainHandler(
        none -> {
          if (isOpen()) {
            listener.drained();
          }
        });
    stream
        .response()
        .onFailure(failure -> fail(Cause.FAILURE, "no response", failure))
        .onSuccess(this::listen);
    write(Frames.encode(hello));
  }

  private void listen(GrpcClientResponse<Buffer, Buffer> response) {
    response.exceptionHandler(failure -> fail(Cause.FAILURE, "stream failed", failure));
    response.errorHandler(error -> end(Cause.FAILURE, "stream failed: " + error));
    response.endHandler(
        none -> {
          String reason = "stream ended: " + response.status() + " " + response.statusMessage();
          // Without a refusal frame, this status means that the port rejects the TLS session.
          if (response.status() == GrpcStatus.PERMISSION_DENIED) {
            end(Cause.REFUSAL, Code.TLS, reason);
          } else {
            end(Cause.FAILURE, reason);
          }
        });
    response.handler(this::received);
  }

  private void received(Buffer buffer) {
    if (over) {
      return;
    }
    answered = true;
    Frame frame;
    try {
      frame = Frames.decode(buffer);
    } catch (MalformedException e) {
      end(Cause.REFUSAL, "malformed answer: " + e.getMessage());
      return;
    }
    if (frame instanceof Frame.Refusal refusal) {
      if (refusal.replacedBy() != 0) {
        listener.replaced(refusal.replacedBy());
      }
      if (refusal.disqualifies() && peer != null) {
        listener.disqualified(refusal.reason());
      }
      end(
          refusal.removes(hello.clusterId()) ? Cause.REMOVAL : Cause.REFUSAL,
          refusal.replacedBy() == 0 ? Code.OTHER : Code.OTHER_CLUSTER,
          "refused by the peer: " + refusal.reason());
    } else if (peer != null) {
      listener.received(frame);
    } else if (frame instanceof Frame.Hello other) {
      Optional<String> mismatch = hello.mismatch(other, listener.clusterVersion());
      if (!listener.accepts(other) || mismatch.isPresent()) {
        end(
            Cause.REFUSAL,
            other.clusterId() == hello.clusterId() ? Code.OTHER : Code.OTHER_CLUSTER,
            mismatch.orElse("the cluster was founded twice: the peer has another history"));
      } else {
        peer = other;
        listener.opened();
      }
    } else {
      end(Cause.REFUSAL, "the peer did not begin with a hello");
    }
  }

  private void checkAlive(long stallMillis) {
    if (!answered) {
      end(Cause.FAILURE, Code.TIMEOUT, "no response for " + stallMillis + " ms");
      return;
    }
    answered = false;
    if (peer != null) {
      long sentNanos = System.nanoTime();
      connection.ping(PeerClocks.ping()).onSuccess(pong -> pingAnswered(sentNanos));
    }
  }

  private void pingAnswered(long sentNanos) {
    answered = true;
    if (!over) {
      listener.pingAnswered(System.nanoTime() - sentNanos);
    }
  }

  private void fail(Cause cause, String step, Throwable failure) {
    end(cause, code(failure), step + ": " + text(failure));
  }

  private void end(Cause cause, String reason) {
    end(cause, Code.OTHER, reason);
  }

  private void end(Cause cause, Code code, String reason) {
    if (!over) {
      endCode = code;
      close();
      listener.ended(cause, reason);
    }
  }

  /** Closes immediately: a plain close waits until the peer has read all bytes. */
  private static void hangUp(HttpClientConnection connection) {
    connection.shutdown(0, TimeUnit.SECONDS);
  }

  private static ServiceMethod<Buffer, Buffer> clientSide(ServiceMethod<Buffer, Buffer> method) {
    return ServiceMethod.client(
        method.serviceName(), method.methodName(), method.encoder(), method.decoder());
  }

  private static Cause cause(Throwable failure) {
    if (TlsFailure.reason(failure).isPresent()) {
      return Cause.REFUSAL;
    }
    if (failure instanceof ProtocolException) {
      return Cause.HANG_UP;
    }
    return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException)
        ? Cause.ABSENCE
        : Cause.FAILURE;
  }

  private static Code code(Throwable failure) {
    if (failure instanceof ProtocolException) {
      return Code.HUNG_UP;
    }
    return failure instanceof ConnectTimeoutException ? Code.TIMEOUT : ConnectFailure.code(failure);
  }

  /** The message of a failure, on one line. */
  static String text(Throwable failure) {
    return TlsFailure.reason(failure).orElseGet(() -> ForeignText.of(failure));
  }
}
