package io.balsa.verticle.peer;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.wire.Frame;
import io.balsa.wire.Wire;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.InvalidMessageException;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server side of a stream: performs the handshake, then passes on frames. It ends once. */
final class InboundStream {
  /** The callbacks of the owner. None follows {@link #ended}. */
  interface Listener {
    /** The handshake succeeded. */
    void opened(InboundStream stream);

    /**
     * A frame of a known kind arrived after the handshake.
     *
     * @param bytes the size of the frame
     * @throws MalformedException to refuse the frame, which ends the stream
     */
    void received(InboundStream stream, Frame frame, int bytes) throws MalformedException;

    /** The stream has ended, at either side. Called only after {@link #opened}. */
    void ended(InboundStream stream);
  }

  private static final Logger LOG = LoggerFactory.getLogger(InboundStream.class);

  private final GrpcServerRequest<Buffer, Buffer> request;
  private final GrpcServerResponse<Buffer, Buffer> response;
  private final PeerOptions options;
  private final Warnings warnings;
  private final LongPredicate isRemoved;
  private final Listener listener;
  private Frame.Hello peer; // Null until the handshake.
  private boolean over;

  /**
   * @param isRemoved whether a member has been removed from the cluster
   */
  InboundStream(
      GrpcServerRequest<Buffer, Buffer> request,
      PeerOptions options,
      Warnings warnings,
      LongPredicate isRemoved,
      Listener listener) {
    this.request = request;
    this.response = request.response();
    this.options = options;
    this.warnings = warnings;
    this.isRemoved = isRemoved;
    this.listener = listener;
    // A stream may end in any of these ways, and in more than one of them.
    request.exceptionHandler(failure -> end());
    request.errorHandler(error -> end());
    request.endHandler(none -> finish());
    request.invalidMessageHandler(this::tooLarge);
    response.exceptionHandler(failure -> end());
    request.handler(this::received);
  }

  /** The hello of the peer; null before {@link Listener#opened}. */
  Frame.Hello peer() {
    return peer;
  }

  /** Stops frames until {@link #resume}. Flow control stops the peer. */
  void pause() {
    request.pause();
  }

  void resume() {
    if (!over) {
      request.resume();
    }
  }

  void write(Frame frame) {
    if (over) {
      return;
    }
    try {
      response.write(Frames.encode(frame));
    } catch (IllegalStateException failedMeanwhile) {
      end();
    }
  }

  /** Ends the stream without an error. */
  void finish() {
    if (over) {
      return;
    }
    end();
    try {
      response.end();
    } catch (IllegalStateException failedMeanwhile) {
      // The peer has already disconnected.
    }
  }

  /** Sends the reason to the peer and ends the stream. */
  void refuse(String reason) {
    refuse(new Frame.Refusal(reason), GrpcStatus.FAILED_PRECONDITION);
  }

  /** Tells the peer that it is not a member any more, and ends the stream. */
  void refuseRemoved(long member) {
    String reason = "removed from the cluster: member " + Long.toHexString(member);
    refuse(new Frame.Refusal(reason, options.clusterId(), 0), GrpcStatus.PERMISSION_DENIED);
  }

  /** Tells a member of the cluster that this one replaces that it cannot come back. */
  private void refuseReplaced(Frame.Hello hello) {
    String reason =
        Text.format(
            "cluster id mismatch: cluster %x of member %x (%s) was recovered as cluster %x, without it",
            hello.clusterId(), hello.from(), hello.name(), options.clusterId());
    refuse(new Frame.Refusal(reason, 0, options.clusterId()), GrpcStatus.PERMISSION_DENIED);
  }

  private void refuse(Frame.Refusal refusal, GrpcStatus status) {
    if (over) {
      return;
    }
    warnings.warn(name(), "refused peer " + name() + ": " + refusal.reason());
    write(refusal);
    if (!over) {
      response.status(status).statusMessage(refusal.reason());
      finish();
    }
  }

  private void received(Buffer buffer) {
    if (over) {
      return;
    }
    try {
      Frame frame = Frames.decode(buffer);
      if (peer != null && frame instanceof Frame.Unknown unknown) {
        LOG.debug("skipped a frame of unknown kind peer={} kind={}", name(), unknown.kind());
      } else if (peer != null) {
        listener.received(this, frame, buffer.length());
      } else if (frame instanceof Frame.Hello hello) {
        greet(hello);
      } else {
        refuse("the first frame must be a hello");
      }
    } catch (MalformedException e) {
      refuse(e.getMessage());
    }
  }

  private void tooLarge(InvalidMessageException invalid) {
    if (invalid instanceof MessageSizeOverflowException overflow) {
      refuse(
          "frame too large: "
              + overflow.messageSize()
              + " > "
              + PeerPort.frameBytesMax(options)
              + " bytes");
    } else {
      refuse("malformed frame");
    }
  }

  private void greet(Frame.Hello hello) {
    Frame.Hello own =
        new Frame.Hello(
            Wire.VERSION, options.clusterId(), options.memberId(), options.name(), hello.from());
    Optional<String> mismatch = own.mismatch(hello);
    if (mismatch.isEmpty() && isRemoved.test(hello.from())) {
      refuseRemoved(hello.from()); // Without a hello, so that the peer never counts as connected.
      return;
    }
    if (hello.clusterId() != options.clusterId() && isRemoved.test(hello.from())) {
      refuseReplaced(hello);
      return;
    }
    write(own);
    if (mismatch.isPresent()) {
      refuse(mismatch.get() + " (" + hello.name() + ")");
      return;
    }
    peer = hello;
    warnings.forget(host()); // Refusals before the handshake name only the host.
    warnings.forget(name());
    listener.opened(this);
  }

  private void end() {
    if (!over) {
      over = true;
      if (peer != null) {
        listener.ended(this);
      }
    }
  }

  private String name() {
    return peer != null ? Long.toHexString(peer.from()) : host();
  }

  private String host() {
    return String.valueOf(request.connection().remoteAddress().host());
  }
}
