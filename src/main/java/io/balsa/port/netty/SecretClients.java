package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Moves client connections that arrive on a member's peer port to the event loops of its client
 * port.
 *
 * <p>Clients that authenticate with the cluster secret connect to the peer port, which runs on the
 * Raft event loop. Their connections are moved before the TLS handshake. The Raft loop thus spends
 * only one read on each, and the client port's limits apply to them.
 *
 * <p>When another member stops, all its clients reconnect at once. Their handshakes are interleaved
 * with the calls of connected clients, which would otherwise time out and fail over too. If the
 * short handshake queue is full, new connections are closed so that those clients try another
 * member.
 *
 * <p>This class is thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a close.
public final class SecretClients {
  // This limit is per event loop. At 10 ms per handshake, the last one finishes long before its
  // client would try another member.
  private static final int HANDSHAKES_WAITING_MAX = 16;
  private static final AttributeKey<Boolean> PROVED = AttributeKey.valueOf("balsa.secret");

  private final List<TargetServer> targets = new CopyOnWriteArrayList<>();
  private final AtomicInteger nextIndex = new AtomicInteger();

  /**
   * A server without a port of its own, which serves the moved connections on one event loop.
   *
   * @param handshakes the TLS handshakes that are waiting to start
   * @param accept decides whether a connection may stay open
   * @param initializer hands a connection to Vert.x
   */
  record TargetServer(
      EventLoop loop,
      PacedTasks handshakes,
      Map<ChannelOption<?>, Object> options,
      Predicate<Channel> accept,
      ChannelHandler initializer) {}

  /** Whether the connection of a request has proved the cluster secret. */
  public static boolean hasProved(HttpServerRequest request) {
    return request.connection() instanceof ConnectionBase base && base.channel().hasAttr(PROVED);
  }

  /** Call this when the connection's handshake has proved the secret. */
  static void proved(Channel channel) {
    channel.attr(PROVED).set(true);
  }

  void add(TargetServer target) {
    targets.add(target);
  }

  void remove(TargetServer target) {
    targets.remove(target);
  }

  /**
   * Moves a connection away from the peer server, or closes it if the member is not serving
   * clients. Call this on the connection's event loop.
   *
   * @param hello the bytes read so far; this method takes ownership of the buffer
   * @param secure adds the {@link SslHandler} to the new pipeline
   */
  void take(Channel channel, ByteBuf hello, Consumer<ChannelPipeline> secure) {
    List<TargetServer> now = List.copyOf(targets);
    if (now.isEmpty()) {
      hello.release();
      channel.close();
      return;
    }
    TargetServer target = now.get(Math.floorMod(nextIndex.getAndIncrement(), now.size()));
    channel.config().setAutoRead(false);
    while (channel.pipeline().last() != null) {
      channel.pipeline().removeLast();
    }
    channel
        .deregister()
        .addListener(
            left ->
                target
                    .loop()
                    .register(channel)
                    .addListener(
                        arrived -> {
                          if (arrived.isSuccess() && targets.contains(target)) {
                            serve(target, channel, hello, secure);
                          } else {
                            hello.release();
                            channel.close();
                          }
                        }));
  }

  private void serve(
      TargetServer target, Channel channel, ByteBuf hello, Consumer<ChannelPipeline> secure) {
    channel.config().setOptions(target.options());
    if (!channel.isActive()
        || target.handshakes().size() >= HANDSHAKES_WAITING_MAX
        || !target.accept().test(channel)) {
      hello.release();
      channel.close();
      return;
    }
    target.handshakes().add(() -> startHandshake(target, channel, hello, secure));
  }

  private void startHandshake(
      TargetServer target, Channel channel, ByteBuf hello, Consumer<ChannelPipeline> secure) {
    if (!channel.isActive() || !targets.contains(target)) {
      hello.release();
      channel.close();
      return;
    }
    secure.accept(channel.pipeline());
    channel.pipeline().addLast(target.initializer());
    channel.pipeline().fireChannelRead(hello).fireChannelReadComplete();
    channel.config().setAutoRead(true);
  }
}
