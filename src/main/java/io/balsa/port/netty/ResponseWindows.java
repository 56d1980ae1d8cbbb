package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Widens the HTTP/2 windows of large responses on a client's connection, as far as {@link
 * ReceiveWindows#forRate} allows. A request that closely follows a large response, such as the
 * request for the next page, starts with the same window.
 *
 * <p>This class runs on the connection's event loop.
 */
final class ResponseWindows extends Http2FrameListenerDecorator {
  private static final int NEAR_WINDOW_BYTES_MAX = 2 << 20; // A page of 1 MiB fits, even as JSON.
  private static final int FAR_WINDOW_BYTES_MAX = 17 << 20; // The largest page fits.
  private static final int ROUND_TRIPS_PER_WINDOW = 4;
  // Each window update costs a write to the socket, so a long response gets this many per window.
  private static final int GRANTS_PER_WINDOW = 16;

  /** The progress of one stream's response. */
  private static final class Progress {
    final long requestedNanos = System.nanoTime();
    long receivedBytes;
    long nextGrantAtBytes = ReceiveWindows.STEP_BYTES;
  }

  private final ChannelHandlerContext context;
  private final Http2Connection connection;
  private final Http2Connection.PropertyKey progressKey;
  private final long drainNanos;
  private long roundTripNanos = Long.MAX_VALUE; // The shortest wait for a response's first bytes.
  private int lastWindowBytes; // 0 until a large response has arrived.
  private long lastWindowNanos;

  private ResponseWindows(
      ChannelHandlerContext context, Http2ConnectionHandler http2, long drainNanos) {
    super(http2.decoder().frameListener());
    this.context = context;
    this.connection = http2.connection();
    this.progressKey = connection.newKey();
    this.drainNanos = drainNanos;
  }

  static void install(ChannelHandlerContext context, long requestTimeoutMillis) {
    Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
    ResponseWindows windows =
        new ResponseWindows(context, http2, ReceiveWindows.drainNanos(requestTimeoutMillis));
    http2.decoder().frameListener(windows);
    windows.connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamActive(Http2Stream stream) {
            windows.requested(stream);
          }
        });
  }

  private void requested(Http2Stream stream) {
    Progress progress = new Progress();
    stream.setProperty(progressKey, progress);
    if (lastWindowBytes > 0 && progress.requestedNanos - lastWindowNanos < drainNanos) {
      // The update must follow the request's headers, which Netty is about to write.
      context.executor().execute(() -> ReceiveWindows.fill(context, stream, lastWindowBytes));
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext from, int streamId, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    int bytes = data.readableBytes();
    Http2Stream stream = connection.stream(streamId);
    Progress progress = stream == null ? null : stream.getProperty(progressKey);
    if (progress != null && progress.receivedBytes == 0) {
      roundTripNanos = Math.min(roundTripNanos, System.nanoTime() - progress.requestedNanos);
    }
    int processedBytes = super.onDataRead(from, streamId, data, padding, isLast);
    if (progress != null && !isLast) {
      received(stream, progress, bytes);
    }
    return processedBytes;
  }

  private void received(Http2Stream stream, Progress progress, int bytes) {
    progress.receivedBytes += bytes;
    if (progress.receivedBytes < progress.nextGrantAtBytes) {
      return;
    }
    lastWindowNanos = System.nanoTime();
    long elapsedNanos = lastWindowNanos - progress.requestedNanos;
    lastWindowBytes = window(progress.receivedBytes, elapsedNanos, roundTripNanos, drainNanos);
    long step = Math.min(progress.receivedBytes, lastWindowBytes) / GRANTS_PER_WINDOW;
    progress.nextGrantAtBytes += Math.max(ReceiveWindows.STEP_BYTES, step);
    ReceiveWindows.fill(context, stream, lastWindowBytes);
  }

  /**
   * Returns the window for a response that has arrived at some rate. It exceeds 2 MiB only as far
   * as the round trip requires, because renewals and other calls may have to wait behind a whole
   * window.
   */
  static int window(long receivedBytes, long elapsedNanos, long roundTripNanos, long drainNanos) {
    long drainable = ReceiveWindows.forRate(receivedBytes, elapsedNanos, drainNanos);
    long needed =
        ReceiveWindows.forRate(
            receivedBytes, elapsedNanos, ROUND_TRIPS_PER_WINDOW * roundTripNanos);
    long useful = Math.min(Math.max(NEAR_WINDOW_BYTES_MAX, needed), FAR_WINDOW_BYTES_MAX);
    return (int) Math.min(drainable, useful);
  }
}
