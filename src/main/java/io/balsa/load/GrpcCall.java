package io.balsa.load;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.vertx.core.Handler;
import io.vertx.core.Promise;

/** Reads the response of one gRPC call from its HTTP/2 frames. */
final class GrpcCall {
  static final int PREFIX_BYTES = 5; // Of a message: whether it is compressed, its length.

  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
  private static final AsciiString OK = AsciiString.cached("200");

  /** Bytes of data since the stream's last window update; the connection counts them. */
  int received;

  private final Promise<byte[]> outcome;
  private final Handler<byte[]> stream; // Null for a unary call.
  private byte[] message; // The newest, which may be incomplete.
  private int messages; // Complete ones.
  private int length; // Of the message that is being read.
  private int read; // Of that message, with its prefix.

  /**
   * A call whose request is sent.
   *
   * @param outcome gets the message of a unary call; null when the response of a stream begins
   * @param stream gets each message of a stream; null for a unary call
   */
  GrpcCall(Promise<byte[]> outcome, Handler<byte[]> stream) {
    this.outcome = outcome;
    this.stream = stream;
  }

  boolean isStream() {
    return stream != null;
  }

  /** Takes headers or trailers; a response without a message has both in one. */
  void headers(Http2Headers headers) {
    CharSequence status = headers.get(STATUS);
    if (status != null) {
      end(status, headers.get(MESSAGE));
    } else if (headers.status() != null && !OK.contentEquals(headers.status())) {
      fail("HTTP status " + headers.status() + " without a gRPC status");
    } else if (isStream()) {
      outcome.tryComplete();
    }
  }

  private void end(CharSequence status, CharSequence reason) {
    if (!"0".contentEquals(status)) {
      fail(reason == null ? "gRPC status " + status : reason.toString());
    } else if (messages != 1 || read != 0) {
      fail("the response is not exactly one message");
    } else {
      outcome.tryComplete(message);
    }
  }

  /** Takes the next bytes of the response's messages. */
  void data(ByteBuf data) {
    while (data.isReadable() && (isStream() || !outcome.future().isComplete())) {
      if (read < PREFIX_BYTES) {
        length = length << 8 | data.readUnsignedByte(); // The first byte is shifted out.
        if (++read < PREFIX_BYTES) {
          continue;
        }
        message = new byte[length];
      }
      int count = Math.min(data.readableBytes(), PREFIX_BYTES + length - read);
      data.readBytes(message, read - PREFIX_BYTES, count);
      read += count;
      if (read == PREFIX_BYTES + length) {
        read = 0;
        messages++;
        if (isStream()) {
          stream.handle(message);
        }
      }
    }
  }

  /** Has no effect once the outcome is known. */
  void fail(String reason) {
    if (!outcome.future().isComplete()) {
      outcome.fail(reason);
    }
  }
}
