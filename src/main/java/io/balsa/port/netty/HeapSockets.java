package io.balsa.port.netty;

import io.balsa.data.Text;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.HttpClientBuilderInternal;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;
import io.vertx.core.impl.buffer.VertxByteBufAllocator;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Keeps the buffers of Balsa's connections on the heap if direct memory is scarce.
 *
 * <p>Netty's pool takes several MiB of direct memory for each event loop, and holds there all that
 * slow sockets have not taken. On the heap those bytes are covered by the memory budget. What
 * remains is the JDK's buffer for each event loop, which is as large as the largest read or write:
 * 64 KiB, given {@link PiecewiseWrites}. It costs a copy, so it is not done otherwise.
 *
 * <p>The application's connections are not changed, nor those of a native transport, which needs
 * direct buffers.
 */
public final class HeapSockets {
  private static final long LIMIT_BYTES = PlatformDependent.estimateMaxDirectMemory();
  // The buffers of the files, and those of a few event loops.
  private static final long LIMIT_BYTES_MIN = 1 << 20;
  private static final long AMPLE_BYTES = 256 << 20;
  // By default the limit is the size of the heap.
  private static final boolean IS_SCARCE =
      Math.min(LIMIT_BYTES, PlatformDependent.maxDirectMemory())
          < Math.min(AMPLE_BYTES, Runtime.getRuntime().maxMemory());
  private static final ByteBufAllocator HEAP = new HeapAllocator();

  private HeapSockets() {}

  /** In place of {@link Vertx#createHttpServer(HttpServerOptions)}. */
  public static HttpServer server(Vertx vertx, HttpServerOptions options) {
    return AcceptedConnections.server(vertx, options, accepted -> true);
  }

  /** In place of {@link Vertx#httpClientBuilder}. Pass each connection to {@link #connected}. */
  public static HttpClientBuilder clientBuilder(Vertx vertx) {
    return appliesTo(vertx)
        ? new HttpClientBuilderInternal(
            new BootstrapInterceptor(
                (VertxInternal) vertx, client -> client.option(ChannelOption.ALLOCATOR, HEAP)))
        : vertx.httpClientBuilder();
  }

  /** Call this before the connection's first request. */
  public static void connected(HttpConnection connection) {
    if (!VertxExports.HEAP_BUFFERS) {
      return;
    }
    // Only members have unpooled connections. Clients may run on Vert.x 5.0, which cannot unwrap
    // one.
    Channel channel =
        connection instanceof ConnectionBase pooled
            ? pooled.channelHandlerContext().channel()
            : ((UnpooledHttpClientConnection) connection)
                .unwrap()
                .channelHandlerContext()
                .channel();
    if (channel.alloc() instanceof HeapAllocator) {
      PiecewiseWrites.install(channel);
    }
  }

  static boolean appliesTo(Vertx vertx) {
    return IS_SCARCE && VertxExports.HEAP_BUFFERS && !vertx.isNativeTransportEnabled();
  }

  /** Each accepted connection also needs {@link PiecewiseWrites}. */
  static void configure(ServerBootstrap server) {
    server.childOption(ChannelOption.ALLOCATOR, HEAP);
  }

  /** Throws if the JVM's limit is too low for a member with a port. */
  static void checkLimit() {
    if (LIMIT_BYTES < LIMIT_BYTES_MIN) {
      throw new IllegalStateException(
          Text.format(
              "not enough direct memory: raise -XX:MaxDirectMemorySize (the limit is %d bytes, and"
                  + " a member needs at least %d)",
              LIMIT_BYTES, LIMIT_BYTES_MIN));
    }
  }

  /** Serves from the heap side of Vert.x's pool, whose buffers Vert.x knows to copy and release. */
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

    /** So that a channel does not copy what it queues into direct buffers. */
    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}
