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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Moves the connections of clients that authenticate with the cluster secret off the Raft event
 * loop.
 *
 * <p>A member has a client port, and a peer port for other members. Clients that use the cluster
 * secret connect to the peer port too. That port shares its event loop with Raft, so serving them
 * there would delay Raft. This class therefore moves each connection to an event loop of the client
 * port, after one read and before the TLS handshake. From then on, the client port's limits apply
 * to it.
 *
 * <p>Many connections can arrive at once, for example when another member stops. Running all their
 * handshakes in a row would make the requests of already connected clients time out, and those
 * clients would fail over too. Handshakes therefore wait in a short queue, and requests are served
 * between them. If the queue is full, a new connection is closed so that its client tries another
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
    return Channels.hasChannel(request.connection())
        && Channels.of(request.connection()).hasAttr(PROVED);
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
