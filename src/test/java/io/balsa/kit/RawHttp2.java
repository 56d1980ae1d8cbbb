package io.balsa.kit;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * HTTP/2 frames over one blocking socket on loopback. It sends nothing by itself, neither an
 * acknowledgement nor a window update. Added frames are sent together when it next reads.
 */
public final class RawHttp2 extends Http2Frames implements Closeable {
  private final Socket socket;
  private final DataInputStream in;

  /** A frame of the server. */
  public record Frame(int type, int flags, int stream, byte[] payload) {
    /** The payload as UTF-8. */
    public String text() {
      return new String(payload, StandardCharsets.UTF_8);
    }
  }

  /** Connects. */
  public RawHttp2(int port) throws IOException {
    socket = RawHttp.connect("127.0.0.1", port, 0);
    in = new DataInputStream(socket.getInputStream());
  }

  /** Sends all that was added, in one packet if it is short. */
  public void flush() throws IOException {
    bytes.writeTo(socket.getOutputStream());
    bytes.reset();
  }

  /** The next frame of a stream; with 0 that of the connection, but for settings. */
  public Frame next(int stream) throws IOException {
    return next(frame -> frame.stream() == stream && frame.type() != SETTINGS);
  }

  /** The next frame that meets a condition. */
  public Frame next(Predicate<Frame> wanted) throws IOException {
    flush();
    while (true) {
      int lengthAndType = in.readInt();
      Frame frame =
          new Frame(
              lengthAndType & 0xff,
              in.readUnsignedByte(),
              in.readInt(),
              in.readNBytes(lengthAndType >>> 8));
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
