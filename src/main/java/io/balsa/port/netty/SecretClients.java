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
 * Moves the connections of clients from a member's peer port to the event loops of its client port,
 * before their TLS handshake. So they fall under that port's limits, and the raft loop spends only
 * one read on each. Any thread.
 *
 * <p>When a member stops, all its clients come at once. Their handshakes take turns with the calls
 * of the connected ones, which would otherwise fail over too. Connections beyond a short queue are
 * closed, so that they go to another member.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a close.
public final class SecretClients {
  // On each event loop. At 10 ms each, the last ends long before its client would try elsewhere.
  private static final int HANDSHAKES_WAITING_MAX = 16;
  private static final AttributeKey<Boolean> PROVED = AttributeKey.valueOf("balsa.secret");

  private final List<TargetServer> targets = new CopyOnWriteArrayList<>();
  private final AtomicInteger nextIndex = new AtomicInteger();

  /**
   * A server without a port, on one event loop.
   *
   * @param handshakes those that have yet to begin
   * @param accept whether a connection may stay
   * @param initializer gives a connection to Vert.x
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
   * Takes a connection from its server, or closes it while no client is served. On its event loop.
   *
   * @param hello the bytes that were read, which this releases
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
