package io.balsa.api.http;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/** Frames of HTTP/2 over one blocking socket: a test sends what clients refuse to. */
final class RawHttp2 implements Closeable {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  private static final int SETTINGS = 4;
  static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket socket;
  private final DataInputStream in;
  private final ByteArrayOutputStream packet = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(packet);

  RawHttp2(int port) throws IOException {
    socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    write(SETTINGS, 0, 0, new byte[0]);
  }

  record Frame(int type, int stream, byte[] payload) {
    String text() {
      return new String(payload, StandardCharsets.UTF_8);
    }
  }

  /** Adds a request without a body; names and values in turn. */
  void request(int stream, String... headers) throws IOException {
    head(stream, END_STREAM, headers);
  }

  /** Adds a gRPC call with its first message. */
  void call(int stream, String method, byte[] message) throws IOException {
    head(
        stream,
        0,
        ":method",
        "POST",
        ":scheme",
        "http",
        ":path",
        method,
        ":authority",
        "test",
        "content-type",
        "application/grpc");
    write(
        DATA,
        0,
        stream,
        ByteBuffer.allocate(5 + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array());
  }

  /** Adds the end of what a client sends. */
  void end(int stream) throws IOException {
    write(DATA, END_STREAM, stream, new byte[0]);
  }

  /** Adds the end of a stream by a client that gives up. */
  void cancel(int stream) throws IOException {
    write(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  /** Adds more room for answers to the window of the connection. */
  void widen(int bytes) throws IOException {
    write(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
  }

  /** Adds the head of a request. */
  void head(int stream, int flags, String... headers) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < headers.length; i += 2) {
      block.write(0); // Literal without indexing (RFC 7541 §6.2.2), each shorter than 127 bytes.
      for (String text : new String[] {headers[i], headers[i + 1]}) {
        block.write(text.length());
        block.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    write(HEADERS, flags | END_HEADERS, stream, block.toByteArray());
  }

  private void write(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeByte(payload.length >>> 16);
    out.writeShort(payload.length);
    out.writeByte(type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
  }

  /** Sends all that was added, in one packet if it is short. */
  void flush() throws IOException {
    socket.getOutputStream().write(packet.toByteArray());
    packet.reset();
  }

  /** The next frame of a stream; 0: of the connection, but for settings. */
  Frame next(int stream) throws IOException {
    return next(frame -> frame.stream() == stream && frame.type() != SETTINGS);
  }

  /** The next frame that meets a condition. */
  Frame next(Predicate<Frame> wanted) throws IOException {
    flush();
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      in.readUnsignedByte();
      Frame frame = new Frame(type, in.readInt(), in.readNBytes(length));
      if (wanted.test(frame)) {
        return frame;
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
