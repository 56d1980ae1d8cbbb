package io.balsa.port.netty;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.UncheckedBooleanSupplier;
import io.vertx.core.http.HttpConnection;

/**
 * How much of a client's connection the event loop reads before it turns to the next. That is up to
 * 1 MiB, which may be a large value, but also thousands of requests for which all others would
 * wait. So a connection with many open calls gets one read of 16 KiB.
 */
public final class ReadShare extends AdaptiveRecvByteBufAllocator {
  private static final int MANY_CALLS = 64;
  private static final int READ_BYTES_MIN = 64;
  private static final int FIRST_READ_BYTES = 2 << 10;
  private static final int READ_BYTES_MAX = 16 << 10;
  private static final int READS_MAX = 64;

  private final Channel channel;
  private int carried; // Open calls of batches, which have no stream of their own.

  private ReadShare(Channel channel) {
    super(READ_BYTES_MIN, FIRST_READ_BYTES, READ_BYTES_MAX);
    this.channel = channel;
  }

  /** Call this for a new connection, before its first read. */
  static void install(Channel channel) {
    channel.config().setRecvByteBufAllocator(new ReadShare(channel).maxMessagesPerRead(READS_MAX));
  }

  /** Counts calls of a batch as open, or with a negative count as ended. On the event loop. */
  public static void addCarried(HttpConnection connection, int count) {
    Channel channel = Channels.of(connection);
    if (channel.config().getRecvByteBufAllocator() instanceof ReadShare share) {
      share.carried += count;
    }
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Reads((ExtendedHandle) super.newHandle());
  }

  private boolean hasFewCalls() {
    Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
    return http2 == null || http2.connection().numActiveStreams() + carried < MANY_CALLS;
  }

  private final class Reads extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle usual;

    Reads(ExtendedHandle usual) {
      super(usual);
      this.usual = usual;
    }

    @Override
    public boolean continueReading() {
      return usual.continueReading() && hasFewCalls();
    }

    /** The same for native transports. */
    @Override
    public boolean continueReading(UncheckedBooleanSupplier hasMore) {
      return usual.continueReading(hasMore) && hasFewCalls();
    }
  }
}
