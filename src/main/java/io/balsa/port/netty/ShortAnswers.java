package io.balsa.port.netty;

import io.balsa.data.ProtoWriter;
import io.balsa.internals.Contexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the successful answers of unary gRPC calls, in one buffer for each connection and turn of
 * the event loop. Through Vert.x each answer takes three queued writes, with their buffers and
 * promises, which cost more than all the rest of a call. {@code GrpcPuts} in the tests measures it.
 *
 * <p>Netty keeps the state of the connection: its streams, windows and header table. An answer that
 * flow control does not let out at once goes through Vert.x. Confined to one event loop.
 */
public final class ShortAnswers {
  private static final int PREFIX_BYTES = 5; // Of a gRPC message.

  /** The longest message: with its prefix it is shorter than the frames that all clients take. */
  private static final int MESSAGE_BYTES_MAX =
      Http2CodecUtil.MAX_FRAME_SIZE_LOWER_BOUND - PREFIX_BYTES - 1;

  private static final int FRAMES_BYTES = 64; // Around a message, usually less.
  private static final Http2Headers HEAD =
      ReadOnlyHttp2Headers.serverHeaders(
          false,
          AsciiString.of("200"),
          AsciiString.of("content-type"),
          AsciiString.of("application/grpc"));
  private static final Http2Headers TRAILERS =
      ReadOnlyHttp2Headers.trailers(false, AsciiString.of("grpc-status"), AsciiString.of("0"));

  /** The call that is answered. One of its methods is called at the end of the turn. */
  public interface Call {
    /** The answer was written, and has so many bytes. */
    void written(int bytes);

    /** The call must write the answer itself, through Vert.x. */
    void writeFramed(ProtoWriter message);
  }

  private record Answer(int stream, ProtoWriter message, Call call) {}

  private final Context context;
  // To Vert.x these streams end without an answer: its tracer and metrics would report failures.
  private final boolean isObserved;
  private Map<HttpConnection, List<Answer>> turn = new LinkedHashMap<>();

  /** Must be called on the event loop that it is for. */
  public ShortAnswers(Vertx vertx) {
    this.context = vertx.getOrCreateContext();
    this.isObserved = vertx.isMetricsEnabled() || Contexts.tracer(vertx) != null;
  }

  /** Takes the only message of a call; false if the call must write it itself. */
  public boolean offer(Call call, HttpServerRequest request, ProtoWriter message) {
    if (isObserved || message.size() > MESSAGE_BYTES_MAX) {
      return false;
    }
    if (turn.isEmpty()) {
      context.runOnContext(none -> flush());
    }
    turn.computeIfAbsent(request.connection(), connection -> new ArrayList<>())
        .add(new Answer((int) request.streamId(), message, call));
    return true;
  }

  private void flush() {
    Map<HttpConnection, List<Answer>> all = turn;
    turn = new LinkedHashMap<>();
    all.forEach(ShortAnswers::flush);
  }

  private static void flush(HttpConnection connection, List<Answer> answers) {
    ChannelHandlerContext channel = Channels.vertxHandler(connection);
    List<Answer> left = answers;
    if (channel.handler() instanceof Http2ConnectionHandler http2
        && http2.encoder().configuration().headersConfiguration()
            instanceof Http2HeadersEncoder hpack) {
      left = new Batch(channel, http2, hpack).write(answers);
    }
    // Afterwards: header blocks must be sent in the order in which they were encoded.
    for (Answer answer : left) {
      answer.call().writeFramed(answer.message());
    }
  }

  /** The answers of one turn to one connection. */
  private static final class Batch {
    private final ChannelHandlerContext channel;
    private final Http2ConnectionHandler http2;
    private final Http2HeadersEncoder hpack;
    private final Http2RemoteFlowController flow;
    private final List<Answer> admitted = new ArrayList<>();
    private final List<Http2Stream> streams = new ArrayList<>(); // Of those.
    private int dataBytes; // Of those, as flow control counts them.

    Batch(ChannelHandlerContext channel, Http2ConnectionHandler http2, Http2HeadersEncoder hpack) {
      this.channel = channel;
      this.http2 = http2;
      this.hpack = hpack;
      this.flow = http2.encoder().flowController();
    }

    /** Returns the answers that cannot be written now. */
    List<Answer> write(List<Answer> answers) {
      int window = flow.windowSize(http2.connection().connectionStream());
      List<Answer> left = new ArrayList<>();
      for (Answer answer : answers) {
        if (!admit(answer, window)) {
          left.add(answer);
        }
      }
      try {
        if (!admitted.isEmpty()) {
          send();
        }
      } catch (Http2Exception e) { // The header table has entries that the client never gets.
        http2.onError(
            channel,
            true,
            Http2Exception.connectionError(Http2Error.INTERNAL_ERROR, e, "answer not encoded"));
      }
      return left;
    }

    private boolean admit(Answer answer, int connectionWindow) {
      Http2Stream stream = http2.connection().stream(answer.stream());
      int bytes = PREFIX_BYTES + answer.message().size();
      if (stream == null
          || stream.state() != Http2Stream.State.HALF_CLOSED_REMOTE
          || stream.isResetSent()
          || !flow.isWritable(stream) // The socket is full, or others wait for the window.
          || bytes > Math.min(flow.windowSize(stream), connectionWindow - dataBytes)) {
        return false;
      }
      admitted.add(answer);
      streams.add(stream);
      dataBytes += bytes;
      return true;
    }

    private void send() throws Http2Exception {
      ByteBuf out = channel.alloc().ioBuffer(dataBytes + FRAMES_BYTES * admitted.size());
      try {
        for (Answer answer : admitted) {
          encode(answer, out);
          answer.call().written(PREFIX_BYTES + answer.message().size());
        }
      } catch (Http2Exception e) {
        out.release();
        throw e;
      }
      ChannelFuture written = channel.write(out);
      flow.incrementWindowSize(http2.connection().connectionStream(), -dataBytes);
      // Not only when all is written: a client that has one answer may open another stream.
      streams.forEach(Http2Stream::close);
      http2.closeStream(streams.get(0), written); // Ends a connection that is shutting down.
      channel.flush();
    }

    private void encode(Answer answer, ByteBuf out) throws Http2Exception {
      byte[] array = answer.message().array();
      int length = answer.message().size();
      headers(answer.stream(), HEAD, Http2Flags.END_HEADERS, out);
      frame(answer.stream(), Http2FrameTypes.DATA, 0, PREFIX_BYTES + length, out);
      out.writeByte(0).writeInt(length).writeBytes(array, array.length - length, length);
      headers(answer.stream(), TRAILERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, out);
    }

    private void headers(int stream, Http2Headers headers, int flags, ByteBuf out)
        throws Http2Exception {
      int start = out.writerIndex();
      frame(stream, Http2FrameTypes.HEADERS, flags, 0, out);
      hpack.encodeHeaders(stream, headers, out);
      out.setMedium(start, out.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    }

    /** The header of a frame (RFC 9113 §4.1). */
    private static void frame(int stream, byte type, int flags, int length, ByteBuf out) {
      out.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(stream);
    }
  }
}
