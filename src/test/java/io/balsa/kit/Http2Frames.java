package io.balsa.kit;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * What an HTTP/2 client sends (RFC 9113), well-formed or not: the preface, empty settings, and the
 * frames that a test adds. Headers are names and values in turn.
 */
public class Http2Frames {
  public static final int DATA = 0;
  public static final int HEADERS = 1;
  public static final int RST_STREAM = 3;
  public static final int SETTINGS = 4;
  public static final int PING = 6;
  public static final int GOAWAY = 7;
  public static final int WINDOW_UPDATE = 8;
  public static final int CONTINUATION = 9;
  public static final int END_STREAM = 1;
  public static final int ACK = 1;
  public static final int END_HEADERS = 4;
  public static final int FRAME_BYTES_MAX = 16_384;

  final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /** The start of a connection. */
  public Http2Frames() {
    bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    frame(SETTINGS, 0, 0, new byte[0]);
  }

  /** The headers of a request. */
  public static String[] headers(String method, String path, String contentType) {
    return new String[] {
      ":method",
      method,
      ":scheme",
      "http",
      ":path",
      path,
      ":authority",
      "localhost",
      "content-type",
      contentType
    };
  }

  /** Adds a request without a body. */
  public final void request(int stream, String... headers) {
    frame(HEADERS, END_HEADERS | END_STREAM, stream, block(headers));
  }

  /** Adds the head of a request whose body is still to come. */
  public final void head(int stream, String... headers) {
    frame(HEADERS, END_HEADERS, stream, block(headers));
  }

  /** Adds a gRPC call with its first message. */
  public final void call(int stream, String method, byte[] message) {
    head(stream, headers("POST", method, "application/grpc"));
    byte[] body =
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    for (int at = 0; at < body.length; at += FRAME_BYTES_MAX) {
      frame(
          DATA,
          0,
          stream,
          Arrays.copyOfRange(body, at, Math.min(body.length, at + FRAME_BYTES_MAX)));
    }
  }

  /** Adds the end of a request. */
  public final void end(int stream) {
    frame(DATA, END_STREAM, stream, new byte[0]);
  }

  /** Adds a reset with the code CANCEL. */
  public final void cancel(int stream) {
    frame(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  /** Widens the window of a stream, or with 0 that of the connection. */
  public final void widen(int stream, int more) {
    frame(WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(Integer.BYTES).putInt(more).array());
  }

  /** Adds any frame. */
  public final Http2Frames frame(int type, int flags, int stream, byte[] payload) {
    return frame(type, flags, stream, payload.length, payload);
  }

  /** Adds a frame that may declare another length than it has. */
  public final Http2Frames frame(int type, int flags, int stream, int length, byte[] payload) {
    bytes.writeBytes(
        ByteBuffer.allocate(9).putInt(length << 8 | type).put((byte) flags).putInt(stream).array());
    bytes.writeBytes(payload);
    return this;
  }

  /** A header block of literals without indexing (RFC 7541 §6.2.2). */
  public static byte[] block(String... headers) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < headers.length; i++) {
      if (i % 2 == 0) {
        block.write(0);
      }
      int length = headers[i].length();
      if (length >= 127) {
        block.write(127);
        for (length -= 127; length >= 128; length >>= 7) {
          block.write(length & 127 | 128);
        }
      }
      block.write(length);
      block.writeBytes(headers[i].getBytes(StandardCharsets.ISO_8859_1));
    }
    return block.toByteArray();
  }

  /** All that was added and not sent. */
  public final byte[] toArray() {
    return bytes.toByteArray();
  }
}
