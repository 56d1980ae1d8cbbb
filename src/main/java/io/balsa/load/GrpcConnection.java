package io.balsa.load;

import io.balsa.data.Endpoint;
import io.balsa.internals.Contexts;
import io.balsa.internals.Sockets;
import io.balsa.net.ConnectFailure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One HTTP/2 connection for gRPC calls, without a client library: a general gRPC or HTTP client
 * would use more CPU than the store does, as the benchmark {@code bench-client} shows. Each call is
 * a stream of its own; the calls of one turn of the event loop share a flush. Confined to the
 * context that opened it.
 *
 * <p>When its stream ids have run out, it passes new calls to a successor, and closes after its own
 * last call.
 */
final class GrpcConnection {
  private static final int WINDOW_BYTES = 16 << 20; // So that flow control does not limit reads.

  private final Context context = Vertx.currentContext();
  private final Promise<GrpcConnection> opened = Contexts.promise(context);
  private final IntObjectMap<GrpcCall> calls = new IntObjectHashMap<>(); // By stream id.
  private final NetClient client;
  private final Endpoint endpoint;
  private final String token;
  private final FrameWriter writer;
  private final ChannelHandlerContext channel;
  private int received; // Bytes of data since the last window update.
  private boolean isFlushDue;
  private Future<GrpcConnection> successor; // Null until a call finds no stream id.

  private GrpcConnection(
      NetClient client, NetSocket socket, Endpoint endpoint, String token, int firstStream) {
    this.client = client;
    this.writer = new FrameWriter(WINDOW_BYTES, firstStream);
    this.endpoint = endpoint;
    this.token = token;
    this.channel = Sockets.vertxHandler(socket);
    socket.exceptionHandler(this::broke).closeHandler(none -> closed());
    channel.pipeline().addBefore(channel.name(), null, new Reader());
    flushSoon();
  }

  /**
   * Connects, on the event loop of the caller.
   *
   * @param token of the user; null for none
   */
  static Future<GrpcConnection> open(NetClient client, Endpoint endpoint, String token) {
    return open(client, endpoint, token, 1);
  }

  /** Connects, and skips the stream ids below {@code firstStream}, which must be odd. */
  static Future<GrpcConnection> open(
      NetClient client, Endpoint endpoint, String token, int firstStream) {
    return client
        .connect(
            new ConnectOptions()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setSsl(endpoint.tls()))
        .compose(
            socket ->
                new GrpcConnection(client, socket, endpoint, token, firstStream).opened.future());
  }

  /** What all calls of a method have in common. */
  Http2Headers method(String path) {
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method(AsciiString.of("POST"))
            .scheme(AsciiString.of(endpoint.tls() ? "https" : "http"))
            .authority(AsciiString.of(endpoint.urlHost() + ":" + endpoint.port()))
            .path(AsciiString.of(path))
            .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
            .add(AsciiString.of("te"), AsciiString.of("trailers"));
    return token == null ? headers : headers.add(AsciiString.of("token"), AsciiString.of(token));
  }

  /** Makes a call with one message each way; returns the answer. */
  Future<byte[]> call(Http2Headers method, byte[] message) {
    return startCall(method, message, null);
  }

  /** Begins a call that goes on; {@code messages} receives each message of the answer. */
  Future<Void> open(Http2Headers method, byte[] message, Handler<byte[]> messages) {
    return startCall(method, message, each -> Contexts.dispatch(context, each, messages))
        .mapEmpty();
  }

  private Future<byte[]> startCall(Http2Headers method, byte[] message, Handler<byte[]> messages) {
    if (!writer.hasStreamId()) {
      if (successor == null) {
        successor = open(client, endpoint, token);
      }
      return successor.compose(next -> next.startCall(method, message, messages));
    }
    if (!channel.channel().isActive()) {
      return Future.failedFuture(closedReason());
    }
    Promise<byte[]> outcome = Contexts.promise(context);
    byte[] body =
        ByteBuffer.allocate(GrpcCall.PREFIX_BYTES + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    calls.put(writer.request(method, body, messages == null), new GrpcCall(outcome, messages));
    flushSoon();
    return outcome.future();
  }

  private void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      context.runOnContext(none -> flush());
    }
  }

  private void flush() {
    isFlushDue = false;
    try {
      ByteBuf frames = writer.take();
      if (frames.isReadable()) {
        channel.writeAndFlush(frames); // A failure closes the channel.
      }
    } catch (Http2Exception e) {
      broke(e);
    }
  }

  private void broke(Throwable failure) {
    opened.tryFail(failure);
    channel.close();
    failAll(endpoint + " " + ConnectFailure.phrase(failure, endpoint.tls()));
  }

  private void closed() {
    opened.tryFail(new HttpClosedException(closedReason()));
    failAll(closedReason());
  }

  private void failAll(String reason) {
    List<GrpcCall> lost = List.copyOf(calls.values());
    calls.clear();
    lost.forEach(call -> call.fail(reason));
  }

  private String closedReason() {
    return endpoint + " has closed the connection";
  }

  /** Cuts what arrives into frames. */
  private final class Reader extends ByteToMessageDecoder {
    private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader(false);
    private final Frames frames = new Frames();

    @Override
    protected void decode(ChannelHandlerContext from, ByteBuf in, List<Object> none)
        throws Http2Exception {
      reader.readFrame(from, in, frames);
      flushSoon(); // Most frames need an answer, or make room for a request.
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext from) {
      reader.close();
    }
  }

  /** Passes frames to the calls and to the writer. */
  private final class Frames extends Http2FrameAdapter {
    @Override
    public void onSettingsRead(ChannelHandlerContext from, Http2Settings settings)
        throws Http2Exception {
      writer.settings(settings);
      opened.tryComplete(GrpcConnection.this);
    }

    @Override
    public void onPingRead(ChannelHandlerContext from, long data) {
      writer.ping(data);
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext from, int stream, int bytes) {
      writer.allowed(stream, bytes);
    }

    /** A measurement cannot go on without new streams. */
    @Override
    public void onGoAwayRead(ChannelHandlerContext from, int last, long code, ByteBuf debug) {
      channel.close();
      closed();
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext from, int stream, Http2Headers headers, int padding, boolean isLast) {
      GrpcCall call = calls.get(stream);
      if (call != null) {
        call.headers(headers);
        if (isLast) {
          responseEnded(stream, call);
        }
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext from,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isLast) {
      onHeadersRead(from, stream, headers, padding, isLast);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext from, int stream, ByteBuf data, int padding, boolean isLast) {
      int bytes = data.readableBytes() + padding;
      received = replenish(0, received + bytes);
      GrpcCall call = calls.get(stream);
      if (call != null) {
        call.data(data);
        if (isLast) {
          responseEnded(stream, call);
        } else {
          call.received = replenish(stream, call.received + bytes);
        }
      }
      return bytes;
    }

    /** Sends a window update once half of a window is used; returns what is used then. */
    private int replenish(int stream, int used) {
      if (used < WINDOW_BYTES / 2) {
        return used;
      }
      writer.allow(stream, used);
      return 0;
    }

    private void responseEnded(int stream, GrpcCall call) {
      if (call.isStream() || writer.isBlocked(stream)) {
        writer.cancel(stream);
      }
      end(stream, "the stream ended without a gRPC status");
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext from, int stream, long code) {
      end(stream, "the stream was reset with HTTP/2 error " + code);
    }

    /** Forgets a call, which fails unless it has its outcome. */
    private void end(int stream, String reason) {
      GrpcCall call = calls.remove(stream);
      if (call != null) {
        writer.closed(stream);
        call.fail(reason);
        if (calls.isEmpty() && !writer.hasStreamId()) {
          channel.close();
        }
      }
    }
  }
}
