package io.balsa.port.netty;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.spi.transport.Transport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Calls a predicate for each connection of an HTTP server as soon as it is accepted. Vert.x reports
 * a connection only after its first request: too late to count connections without requests, or to
 * change how the first request is read.
 */
final class AcceptedConnections extends VertxWrapper {
  private final Transport transport;

  private AcceptedConnections(VertxInternal vertx, ChannelHandler acceptor) {
    super(vertx);
    this.transport =
        (Transport)
            Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                    configure(acceptor, arguments, invoke(vertx.transport(), method, arguments)));
  }

  /**
   * A server like that of {@link Vertx#createHttpServer(HttpServerOptions)}.
   *
   * @param accept whether a connection may stay; called on a separate thread, one call at a time
   *     for each port
   */
  static PortServer server(Vertx vertx, HttpServerOptions options, Predicate<Channel> accept) {
    VertxInternal internal = (VertxInternal) vertx;
    Acceptor acceptor = new Acceptor(accept);
    return new PortServer(
        internal,
        new TcpHttpServer(
            new AcceptedConnections(internal, acceptor),
            new HttpServerConfig(options),
            options.isSsl() ? options.getSslOptions().copy() : null,
            options.getSslEngineOptions(),
            null,
            false),
        acceptor.listening);
  }

  @Override
  public Transport transport() {
    return transport;
  }

  private static Object invoke(Transport transport, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(transport, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static Object configure(ChannelHandler acceptor, Object[] arguments, Object result) {
    if (arguments != null && arguments[arguments.length - 1] instanceof ServerBootstrap server) {
      server.handler(acceptor);
    }
    return result;
  }

  /** Runs before the handler of Netty that assigns a new connection to an event loop. */
  private static final class Acceptor extends ChannelInboundHandlerAdapter {
    private final Predicate<Channel> accept;
    private final List<Channel> listening = new CopyOnWriteArrayList<>();

    Acceptor(Predicate<Channel> accept) {
      this.accept = accept;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      listening.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel accepted = (Channel) message;
      if (accept.test(accepted)) {
        context.fireChannelRead(accepted);
      } else {
        accepted.unsafe().closeForcibly();
      }
    }
  }
}
