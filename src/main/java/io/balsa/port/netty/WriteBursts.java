package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets a long response reach a fast client in fewer, larger writes to the socket.
 *
 * <p>Netty queues only 64 KiB for a socket, so 20 MB would take about 600 system calls. A longer
 * queue holds up the connection's other calls, and takes memory. It is therefore used only while a
 * large part is being written, whose memory is reserved, and only if the client took the previous
 * part at 10 MB/s or more.
 *
 * <p>Each response needs its own instance, which runs on the connection's event loop.
 */
public final class WriteBursts {
  private static final int PART_BYTES_MIN = 192 << 10;
  private static final WriteBufferWaterMark BURST = new WriteBufferWaterMark(128 << 10, 256 << 10);
  private static final long NANOS_PER_BYTE_MAX = 100;

  private final Channel channel;
  private final LongSupplier nanoClock;
  private boolean isClientFast;

  WriteBursts(Channel channel, LongSupplier nanoClock) {
    this.channel = channel;
    this.nanoClock = nanoClock;
  }

  /** Creates the instance for one response on a connection. */
  public static WriteBursts of(HttpConnection connection) {
    Channel channel = Channels.of(connection);
    return new WriteBursts(channel, System::nanoTime);
  }

  /**
   * Writes the response's next part.
   *
   * @param write starts the write, and completes when the socket has taken all of its bytes
   */
  public Future<Void> write(int partBytes, Supplier<Future<Void>> write) {
    // With little direct memory, the socket gets small pieces anyway.
    if (partBytes < PART_BYTES_MIN || channel.pipeline().get(PiecewiseWrites.class) != null) {
      return write.get();
    }
    if (isClientFast) {
      channel.config().setWriteBufferWaterMark(BURST);
    }
    long startNanos = nanoClock.getAsLong();
    return write
        .get()
        .andThen(
            taken -> {
              isClientFast = nanoClock.getAsLong() - startNanos <= partBytes * NANOS_PER_BYTE_MAX;
              channel.config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
            });
  }
}
