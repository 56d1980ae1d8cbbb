package io.balsa.port.netty;

import io.balsa.internals.Contexts;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.bootstrap.ServerBootstrapConfig;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Calls a predicate for each connection of an HTTP server as soon as it is accepted. Vert.x reports
 * a connection only after its first request: too late to count connections without requests, or to
 * change how the first request is read.
 */
final class AcceptedConnections {
  private AcceptedConnections() {}

  /**
   * A server like that of {@link Vertx#createHttpServer(HttpServerOptions)}.
   *
   * @param accept whether a connection may stay; called on a separate thread, one call at a time
   *     for each port
   */
  static PortServer server(Vertx vertx, HttpServerOptions options, Predicate<Channel> accept) {
    HeapSockets.checkLimit();
    Acceptor acceptor = new Acceptor(accept, HeapSockets.appliesTo(vertx));
    return new PortServer(
        vertx,
        new OrderlyServer(
            new BootstrapInterceptor(vertx, server -> acceptor.configure((ServerBootstrap) server)),
            options,
            acceptor.listening,
            () -> acceptor.listening.forEach(port -> port.config().setAutoRead(true))));
  }

  /**
   * A server that opens no port, whatever address it is told to listen on. Until it is closed, it
   * takes connections from {@code clients} to the event loop of the caller.
   *
   * @param accept whether a connection may stay; called on that loop
   */
  static PortServer withoutPort(
      Vertx vertx, HttpServerOptions options, SecretClients clients, Predicate<Channel> accept) {
    EventLoop loop = Contexts.eventLoop(vertx.getOrCreateContext());
    Acceptor acceptor = new Acceptor(accept, HeapSockets.appliesTo(vertx));
    ServerBootstrap[] built = new ServerBootstrap[1];
    BootstrapInterceptor bootstrapInterceptor =
        new BootstrapInterceptor(
            vertx,
            server -> {
              built[0] = (ServerBootstrap) server;
              acceptor.configure(built[0]);
            },
            /* hasPorts= */ false);
    Runnable offer =
        () -> {
          ServerBootstrapConfig config = built[0].config();
          SecretClients.TargetServer targetServer =
              new SecretClients.TargetServer(
                  loop,
                  new PacedTasks(loop),
                  config.childOptions(),
                  acceptor::admit,
                  config.childHandler());
          clients.add(targetServer);
          acceptor
              .listening
              .get(0)
              .closeFuture()
              .addListener(closed -> clients.remove(targetServer));
        };
    return new PortServer(
        vertx, new OrderlyServer(bootstrapInterceptor, options, acceptor.listening, offer));
  }

  /** Runs before the handler of Netty that assigns a new connection to an event loop. */
  private static final class Acceptor extends ChannelInboundHandlerAdapter {
    private final Predicate<Channel> accept;
    private final boolean isOnHeap;
    private final List<Channel> listening = new CopyOnWriteArrayList<>();

    Acceptor(Predicate<Channel> accept, boolean isOnHeap) {
      this.accept = accept;
      this.isOnHeap = isOnHeap;
    }

    void configure(ServerBootstrap server) {
      server.handler(this);
      if (isOnHeap) {
        HeapSockets.configure(server);
      }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context.channel().config().setAutoRead(false); // Until the OrderlyServer listens.
      listening.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel accepted = (Channel) message;
      if (admit(accepted)) {
        context.fireChannelRead(accepted);
      } else {
        accepted.unsafe().closeForcibly();
      }
    }

    boolean admit(Channel accepted) {
      boolean mayStay = accept.test(accepted);
      if (mayStay && isOnHeap) {
        PiecewiseWrites.install(accepted);
      }
      return mayStay;
    }
  }
}
