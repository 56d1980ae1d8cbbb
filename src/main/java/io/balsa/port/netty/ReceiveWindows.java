package io.balsa.port.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;

/**
 * Sets HTTP/2 flow control windows, which limit how much the other end may send in one round trip.
 *
 * <p>The windows also limit what Vert.x buffers for paused streams, outside the memory budget. They
 * are therefore small, and only a stream that is never paused may be widened. Call all methods on
 * the connection's event loop.
 */
public final class ReceiveWindows {
  /** The window of a stream that has not been widened. */
  public static final int STREAM_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  /** The window that the requests of a client's connection share: 25 MB/s at 40 ms. */
  public static final int CONNECTION_BYTES = 1 << 20;

  /**
   * A stream is widened each time this many more bytes have arrived. A sender that only announces a
   * large body thus gets no credit, and tiny frames do not each cause a window update.
   */
  public static final int STEP_BYTES = 32 << 10;

  private static final int DRAINS_PER_TIMEOUT = 7;
  // Netty refills a window when it has shrunk to such a fraction of its size.
  private static final float NEARLY_FULL = 15f / 16;
  private static final float NOT_FULL = Math.nextDown(1f);

  private ReceiveWindows() {}

  /**
   * Keeps the window of an accepted connection nearly full. By default, Netty refills the window
   * only when it is half empty, so a body of 600 kB would often wait for an extra round trip. It
   * also limits the connection's read buffer.
   */
  static void install(ChannelHandlerContext context) {
    if (context.handler() instanceof Http2ConnectionHandler http2
        && http2.decoder().flowController() instanceof DefaultHttp2LocalFlowController flow) {
      Http2Channel.limitReadBuffer(http2);
      try {
        flow.windowUpdateRatio(http2.connection().connectionStream(), NEARLY_FULL);
      } catch (Http2Exception e) {
        http2.onError(context, /* outbound= */ true, e);
      }
    }
  }

  /**
   * Keeps all windows of a peer's new connection nearly full, including those of its streams. That
   * doubles what a distant peer can send in one round trip, and takes no more memory.
   */
  public static void installForPeer(HttpConnection connection) {
    ChannelHandlerContext context = Channels.vertxHandler(connection);
    if (context.handler() instanceof Http2ConnectionHandler http2
        && http2.decoder().flowController() instanceof DefaultHttp2LocalFlowController flow) {
      flow.windowUpdateRatio(NEARLY_FULL);
    }
    install(context);
  }

  /** Returns how long the bytes of one window may occupy the link: 1 s by default. */
  public static long drainNanos(long requestTimeoutMillis) {
    return TimeUnit.MILLISECONDS.toNanos(requestTimeoutMillis) / DRAINS_PER_TIMEOUT;
  }

  /**
   * Returns the widest window for a stream that has received so many bytes in so much time.
   *
   * <p>The sender may put a whole window into its socket, and the connection's other calls then
   * wait behind it. On a link of 1 Mbit/s, a window of 1 MiB would delay a lease's renewal by 8 s.
   * The window is therefore limited to what the stream receives within the drain time.
   */
  public static long forRate(long receivedBytes, long elapsedNanos, long drainNanos) {
    return (long) ((double) receivedBytes * drainNanos / Math.max(1, elapsedNanos));
  }

  /** Fills the window of a request's body to {@link #STREAM_BYTES} plus the credit, once. */
  public static void widen(HttpServerRequest request, int creditBytes) {
    ChannelHandlerContext context = Channels.vertxHandler(request.connection());
    if (context.handler() instanceof Http2ConnectionHandler http2) {
      Http2Stream stream = http2.connection().stream((int) request.streamId());
      if (stream != null) {
        fill(context, stream, STREAM_BYTES + creditBytes);
      }
    }
  }

  /**
   * Fills a stream's window to a larger size, once. When the sender has used the extra credit, the
   * window has its ordinary size again.
   */
  static void fill(ChannelHandlerContext context, Http2Stream stream, int windowBytes) {
    if (!(stream.state().remoteSideOpen()
        && context.handler() instanceof Http2ConnectionHandler http2
        && http2.decoder().flowController() instanceof DefaultHttp2LocalFlowController flow
        && windowBytes > flow.initialWindowSize(stream))) {
      return;
    }
    int extraBytes = windowBytes - flow.initialWindowSize(stream);
    try {
      // These calls change only the size to which Netty refills the window, and when it does so.
      flow.incrementWindowSize(stream, extraBytes);
      flow.windowUpdateRatio(stream, NOT_FULL);
      flow.windowUpdateRatio(stream, flow.windowUpdateRatio());
      flow.incrementWindowSize(stream, -extraBytes);
      context.flush();
    } catch (Http2Exception e) {
      http2.onError(context, /* outbound= */ true, e);
    }
  }
}
