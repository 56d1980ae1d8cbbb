package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLEngine;

/** An HTTP server that tells TLS from plain text by the first byte of each connection. */
public final class OptionalTlsServer {
  private static final byte HANDSHAKE_RECORD = 22; // RFC 8446 §5.1. No HTTP request begins so.

  /** The owner's decisions. Called on event loops. */
  public interface Policy {
    /** A server's engine for one connection. */
    SSLEngine engine();

    /**
     * Whether a connection in plain text may stay.
     *
     * @param close closes it later; any thread
     */
    boolean admitsPlainText(String host, Runnable close, Future<Void> closed);

    /** A TLS handshake has failed. The server's exception handler does not get the failure. */
    void handshakeFailed(String host, Throwable failure);
  }

  private OptionalTlsServer() {}

  /**
   * A server that does not listen yet.
   *
   * @param options without TLS
   */
  public static HttpServer create(Vertx vertx, HttpServerOptions options, Policy policy) {
    return AcceptedConnections.server(
        vertx,
        options,
        accepted -> {
          accepted.pipeline().addFirst(new FirstByte(policy));
          return true;
        });
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a close.
  private static final class FirstByte extends ByteToMessageDecoder {
    private final Policy policy;

    FirstByte(Policy policy) {
      this.policy = policy;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> none) {
      Channel channel = context.channel();
      String host = ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress();
      if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
        SslHandler tls = new SslHandler(policy.engine());
        tls.handshakeFuture()
            .addListener(
                handshake -> {
                  if (!handshake.isSuccess()) {
                    policy.handshakeFailed(host, handshake.cause());
                  }
                });
        context.pipeline().addAfter(context.name(), null, new QuietHandshake(tls));
        context.pipeline().replace(this, null, tls);
        return;
      }
      // This context lies below the HTTP/2 handler, which would wait for the open streams.
      if (policy.admitsPlainText(host, context::close, Http2Channel.closed(channel))) {
        context.pipeline().remove(this);
      } else {
        bytes.skipBytes(bytes.readableBytes());
        context.close();
      }
    }
  }

  private static final class QuietHandshake extends ChannelInboundHandlerAdapter {
    private final SslHandler tls;

    QuietHandshake(SslHandler tls) {
      this.tls = tls;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a close.
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      if (tls.handshakeFuture().isSuccess()) {
        context.fireExceptionCaught(failure);
      } else {
        context.close();
      }
    }
  }
}
