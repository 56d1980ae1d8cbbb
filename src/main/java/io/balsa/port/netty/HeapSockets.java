package io.balsa.port.netty;

import io.balsa.data.Text;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.HttpClientBuilderInternal;
import io.vertx.core.impl.buffer.VertxByteBufAllocator;

/**
 * Makes Balsa's connections use heap buffers when the JVM has little direct memory.
 *
 * <p>By default, Netty takes several MiB of direct memory for each event loop. Data that is queued
 * for slow sockets takes more. With heap buffers, those bytes fall under Balsa's heap budget
 * instead. The price is an extra copy, so heap buffers are not used when direct memory is ample.
 *
 * <p>A little direct memory is still needed, because the JDK copies all socket I/O through one
 * direct buffer per event loop. That buffer grows to the largest read or write. {@link
 * PiecewiseWrites} splits large writes to keep it within 64 KiB.
 *
 * <p>The application's own connections are not affected. Neither are Netty's native transports,
 * which need direct buffers.
 */
public final class HeapSockets {
  private static final long LIMIT_BYTES = PlatformDependent.estimateMaxDirectMemory();
  // This covers the buffers for file I/O and for a few event loops.
  private static final long LIMIT_BYTES_MIN = 1 << 20;
  private static final long AMPLE_BYTES = 256 << 20;
  // By default the limit is the size of the heap.
  private static final boolean IS_SCARCE =
      Math.min(LIMIT_BYTES, PlatformDependent.maxDirectMemory())
          < Math.min(AMPLE_BYTES, Runtime.getRuntime().maxMemory());
  // This is Netty's rule.
  private static final boolean POOLS_ONLY_SMALL_BUFFERS =
      Runtime.getRuntime().maxMemory() <= 512 << 20;
  private static final ByteBufAllocator HEAP = new HeapAllocator();

  private HeapSockets() {}

  /** Creates a server. Use this instead of {@link Vertx#createHttpServer(HttpServerOptions)}. */
  public static HttpServer server(Vertx vertx, HttpServerOptions options) {
    return AcceptedConnections.server(vertx, options, accepted -> true);
  }

  /**
   * Creates a client builder. Use this instead of {@link Vertx#httpClientBuilder}, and pass each
   * new connection to {@link #connected}.
   */
  public static HttpClientBuilder clientBuilder(Vertx vertx) {
    return appliesTo(vertx)
        ? new HttpClientBuilderInternal(
            new BootstrapInterceptor(vertx, client -> client.option(ChannelOption.ALLOCATOR, HEAP)))
        : vertx.httpClientBuilder();
  }

  /** Prepares a client connection for heap buffers. Call this before its first request. */
  public static void connected(HttpConnection connection) {
    Channel channel = Channels.of(connection);
    if (channel.alloc() instanceof HeapAllocator) {
      PiecewiseWrites.install(channel);
    }
  }

  /**
   * Like {@link #connected}, for a connection that may receive large responses. It also gets heap
   * buffers if Netty would allocate direct memory for each large read, because on Java 25 each
   * release of that memory briefly stops every thread.
   */
  public static void connectedForLargeReads(HttpConnection connection) {
    if (POOLS_ONLY_SMALL_BUFFERS && Channels.of(connection) instanceof NioSocketChannel channel) {
      channel.config().setAllocator(HEAP);
    }
    connected(connection);
  }

  static boolean appliesTo(Vertx vertx) {
    return IS_SCARCE && !vertx.isNativeTransportEnabled();
  }

  /** Makes accepted connections use heap buffers. Each also needs {@link PiecewiseWrites}. */
  static void configure(ServerBootstrap server) {
    server.childOption(ChannelOption.ALLOCATOR, HEAP);
  }

  /** Throws if the JVM's direct memory limit is too low for a member that opens a port. */
  static void checkLimit() {
    if (LIMIT_BYTES < LIMIT_BYTES_MIN) {
      throw new IllegalStateException(
          Text.format(
              "not enough direct memory: raise -XX:MaxDirectMemorySize (the limit is %d bytes, and"
                  + " a member needs at least %d)",
              LIMIT_BYTES, LIMIT_BYTES_MIN));
    }
  }

  /** Allocates heap buffers from Vert.x's pool, because Vert.x knows to copy and release those. */
  private static final class HeapAllocator extends AbstractByteBufAllocator {
    @Override
    public ByteBuf ioBuffer() {
      return heapBuffer();
    }

    @Override
    public ByteBuf ioBuffer(int initialCapacity, int maxCapacity) {
      return heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public ByteBuf ioBuffer(int initialCapacity) {
      return heapBuffer(initialCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return VertxByteBufAllocator.POOLED_ALLOCATOR.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return Unpooled.directBuffer(initialCapacity, maxCapacity);
    }

    /** Returns false, so that a channel does not copy its queued data into direct buffers. */
    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}
