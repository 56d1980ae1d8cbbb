package io.balsa.budget;

import io.balsa.kit.Http2Frames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Sends the same request many times over raw sockets and never consumes the responses, so that the
 * member has to keep them in memory.
 */
final class Flood implements AutoCloseable {
  static final int FEW_CONNECTIONS = 4;

  private final List<Connection> connections = new ArrayList<>();
  private final int count;

  /** Creates a flood that sends each request {@code count} times. */
  Flood(int count) {
    this.count = count;
  }

  int count() {
    return count;
  }

  /** Sends each request on a separate HTTP/1.1 connection. */
  void http1(int port, Ask ask) {
    String head =
        "%s %s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: %s\r\nContent-Length: %d\r\nPadding: %s\r\n\r\n"
            .formatted(
                ask.method(), ask.path(), ask.type(), ask.body().length, "p".repeat(ask.padding()));
    byte[] bytes = head.getBytes(StandardCharsets.ISO_8859_1);
    for (int i = 0; i < count; i++) {
      Connection connection = new Connection(port);
      connection.add(ByteBuffer.wrap(bytes));
      connection.add(ByteBuffer.wrap(ask.body()));
      connections.add(connection);
    }
  }

  /** Spreads the requests over HTTP/2 connections whose streams have a receive window of 0. */
  void http2(int port, Ask ask, int connectionsMax) {
    List<String> headers =
        new ArrayList<>(List.of(Http2Frames.headers(ask.method(), ask.path(), ask.type())));
    headers.addAll(List.of("padding", "p".repeat(ask.padding())));
    byte[] block = Http2Frames.block(headers.toArray(String[]::new));
    int opened = Math.min(count, connectionsMax);
    for (int i = 0; i < opened; i++) {
      connections.add(new Http2(port, ask, block, count / opened));
    }
  }

  /** Sends as much as the member accepts now, and returns whether anything was sent. */
  boolean send() {
    boolean hasSent = false;
    for (Connection connection : connections) {
      try {
        while (connection.channel.isOpen() && connection.step()) {
          hasSent = true;
        }
      } catch (IOException closedByMember) {
        connection.close();
      }
    }
    return hasSent;
  }

  @Override
  public void close() {
    connections.forEach(Connection::close);
    connections.clear();
  }

  private static class Connection {
    final SocketChannel channel;
    private final Deque<ByteBuffer> unsent = new ArrayDeque<>(2);

    Connection(int port) {
      try {
        channel = SocketChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 10);
        channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.configureBlocking(false);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    final void add(ByteBuffer bytes) {
      unsent.add(bytes);
    }

    final boolean isDrained() {
      return unsent.isEmpty();
    }

    /** Returns whether the connection made progress. */
    boolean step() throws IOException {
      if (unsent.isEmpty()) {
        return false;
      }
      ByteBuffer next = unsent.element();
      int length = Math.min(next.remaining(), 64 << 10); // The JDK copies all that it is given.
      int written = channel.write(next.slice(next.position(), length));
      next.position(next.position() + written);
      return next.hasRemaining() ? written > 0 : unsent.poll() != null;
    }

    final void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Sends one stream after the other, within the member's flow-control windows. */
  private static final class Http2 extends Connection {
    private static final int HEAD_BYTES = 9;
    private static final int DEFAULT_WINDOW = 65_535;

    private final Ask ask;
    private final byte[] headers;
    private final int lastStream;
    private final ByteBuffer received = ByteBuffer.allocateDirect(2 * Http2Frames.FRAME_BYTES_MAX);
    private int stream = -1;
    private int offset; // Position in the current stream's body.
    private long streamWindow;
    private long window = DEFAULT_WINDOW;

    Http2(int port, Ask ask, byte[] headers, int streams) {
      super(port);
      this.ask = ask;
      this.headers = headers;
      this.lastStream = 2 * streams - 1;
      this.offset = ask.body().length;
      byte[] noWindow = {0, 4, 0, 0, 0, 0};
      add(ByteBuffer.wrap(new Http2Frames().frame(Http2Frames.SETTINGS, 0, 0, noWindow).toArray()));
    }

    @Override
    boolean step() throws IOException {
      boolean hasRead = read();
      if (isDrained() && offset < ask.body().length) {
        addData();
      } else if (isDrained() && stream < lastStream) {
        addHead();
      }
      return super.step() || hasRead;
    }

    private void addHead() {
      stream += 2;
      offset = 0;
      streamWindow = DEFAULT_WINDOW;
      int flags = Http2Frames.END_HEADERS | (ask.body().length == 0 ? Http2Frames.END_STREAM : 0);
      addFrame(Http2Frames.HEADERS, flags, stream, ByteBuffer.wrap(headers));
    }

    private void addData() {
      int left = Math.min(ask.body().length - offset, Http2Frames.FRAME_BYTES_MAX);
      int length = (int) Math.min(left, Math.min(window, streamWindow));
      if (length > 0) {
        ByteBuffer data = ByteBuffer.wrap(ask.body(), offset, length);
        offset += length;
        window -= length;
        streamWindow -= length;
        boolean ends = offset == ask.body().length && ask.ends();
        addFrame(Http2Frames.DATA, ends ? Http2Frames.END_STREAM : 0, stream, data);
      }
    }

    private void addFrame(int type, int flags, int of, ByteBuffer payload) {
      ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
      add(head.putInt(payload.remaining() << 8 | type).put((byte) flags).putInt(of).flip());
      add(payload);
    }

    private boolean read() throws IOException {
      boolean hasRead = channel.read(received) > 0;
      received.flip();
      while (received.remaining() >= HEAD_BYTES
          && received.remaining() >= HEAD_BYTES + (received.getInt(received.position()) >>> 8)) {
        int lengthAndType = received.getInt();
        int flags = received.get();
        int of = received.getInt();
        take(lengthAndType & 0xff, flags, of);
        received.position(received.position() + (lengthAndType >>> 8));
      }
      received.compact();
      return hasRead;
    }

    private void take(int type, int flags, int of) {
      if (type == Http2Frames.WINDOW_UPDATE) {
        int more = received.getInt(received.position());
        window += of == 0 ? more : 0;
        streamWindow += of == stream ? more : 0;
      } else if (type == Http2Frames.RST_STREAM && of == stream) {
        offset = ask.body().length;
      } else if (type == Http2Frames.SETTINGS && flags == 0) {
        addFrame(Http2Frames.SETTINGS, Http2Frames.ACK, 0, ByteBuffer.allocate(0));
      }
    }
  }
}
