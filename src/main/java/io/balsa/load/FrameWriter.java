package io.balsa.load;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes a client's HTTP/2 frames (RFC 9113) into one buffer, within the server's limits on streams
 * and flow-control windows. Netty's connection handler takes several buffers and promises for each
 * frame, and with them more CPU for a read than the store needs to answer it.
 */
final class FrameWriter {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  private final DefaultHttp2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
  private final Deque<Request> waiting = new ArrayDeque<>(); // Not begun.
  private final Map<Integer, Request> blocked = new LinkedHashMap<>(); // Begun; by stream id.
  private ByteBuf out = Unpooled.buffer();
  private long connectionWindow = DEFAULT_WINDOW_SIZE;
  private int initialWindow = DEFAULT_WINDOW_SIZE; // Of each stream.
  private long streamsMax = Long.MAX_VALUE;
  private int streams; // Open ones.
  private int nextStream; // Negative once the last id is used.

  private static final class Request {
    final int stream;
    final Http2Headers headers;
    final byte[] body;
    final boolean endsStream;
    int sent; // Bytes of the body.
    long credit; // From the stream's window updates.

    Request(int stream, Http2Headers headers, byte[] body, boolean endsStream) {
      this.stream = stream;
      this.headers = headers;
      this.body = body;
      this.endsStream = endsStream;
    }
  }

  /** Begins a connection on which the server may send so much, in all and on each stream. */
  FrameWriter(int windowBytes, int firstStream) {
    nextStream = firstStream;
    out.writeCharSequence(PREFACE, StandardCharsets.US_ASCII);
    frame(12, Http2FrameTypes.SETTINGS, 0, 0)
        .writeChar(Http2CodecUtil.SETTINGS_ENABLE_PUSH)
        .writeInt(0)
        .writeChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
        .writeInt(windowBytes);
    allow(0, windowBytes - DEFAULT_WINDOW_SIZE);
  }

  /** Whether another request can have an id. A connection has 2^30 (RFC 9113 §5.1.1). */
  boolean hasStreamId() {
    return nextStream > 0;
  }

  /**
   * Queues a request, for which the caller has checked {@link #hasStreamId}.
   *
   * @param headers must fit into one frame
   * @param body not empty
   * @return the id of its stream
   */
  int request(Http2Headers headers, byte[] body, boolean endsStream) {
    int stream = nextStream;
    nextStream += 2;
    waiting.add(new Request(stream, headers, body, endsStream));
    return stream;
  }

  /** Applies and acknowledges the server's settings. */
  void settings(Http2Settings settings) throws Http2Exception {
    if (settings.initialWindowSize() != null) {
      initialWindow = settings.initialWindowSize();
    }
    if (settings.maxConcurrentStreams() != null) {
      streamsMax = settings.maxConcurrentStreams();
    }
    if (settings.headerTableSize() != null) {
      hpack.maxHeaderTableSize(settings.headerTableSize());
    }
    frame(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
  }

  /** Answers a ping. */
  void ping(long data) {
    frame(Long.BYTES, Http2FrameTypes.PING, Http2Flags.ACK, 0).writeLong(data);
  }

  /** Lets the server send more on a stream; 0 is the connection. */
  void allow(int stream, int bytes) {
    frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, stream).writeInt(bytes);
  }

  /** The server takes more on a stream; 0 is the connection. */
  void allowed(int stream, int bytes) {
    if (stream == 0) {
      connectionWindow += bytes;
    } else if (blocked.containsKey(stream)) {
      blocked.get(stream).credit += bytes;
    }
  }

  /** Whether a part of a stream's body waits for a window. */
  boolean isBlocked(int stream) {
    return blocked.containsKey(stream);
  }

  /** Closes this side of a stream whose response has ended before its request. */
  void cancel(int stream) {
    frame(Integer.BYTES, Http2FrameTypes.RST_STREAM, 0, stream)
        .writeInt((int) Http2Error.CANCEL.code());
  }

  /** Makes room for another stream. Once for each that has begun. */
  void closed(int stream) {
    blocked.remove(stream);
    streams--;
  }

  /** Returns all that may be sent now, which may be nothing. */
  ByteBuf take() throws Http2Exception {
    blocked.values().removeIf(this::writeBody);
    while (!waiting.isEmpty() && streams < streamsMax && connectionWindow > 0) {
      Request request = waiting.remove();
      streams++;
      writeHeaders(request);
      if (!writeBody(request)) {
        blocked.put(request.stream, request);
      }
    }
    ByteBuf frames = out;
    out = Unpooled.buffer();
    return frames;
  }

  private void writeHeaders(Request request) throws Http2Exception {
    int start = out.writerIndex();
    frame(0, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, request.stream);
    hpack.encodeHeaders(request.stream, request.headers, out);
    out.setMedium(start, out.writerIndex() - start - FRAME_HEADER_LENGTH);
  }

  /** Writes as much as the windows allow; true if that was all. */
  private boolean writeBody(Request request) {
    while (request.sent < request.body.length) {
      int rest = request.body.length - request.sent;
      long window = Math.min(connectionWindow, initialWindow + request.credit - request.sent);
      if (window <= 0) {
        return false;
      }
      int length = (int) Math.min(window, Math.min(rest, DEFAULT_MAX_FRAME_SIZE));
      int flags = request.endsStream && length == rest ? Http2Flags.END_STREAM : 0;
      frame(length, Http2FrameTypes.DATA, flags, request.stream)
          .writeBytes(request.body, request.sent, length);
      request.sent += length;
      connectionWindow -= length;
    }
    return true;
  }

  private ByteBuf frame(int length, byte type, int flags, int stream) {
    return out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
  }
}
