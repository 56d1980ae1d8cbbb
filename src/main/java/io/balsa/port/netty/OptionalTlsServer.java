package io.balsa.port.netty;

import io.balsa.net.SecretCertificates;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * Creates an HTTP server that accepts both TLS and plain text on one port, telling them apart by
 * the first byte of each connection.
 *
 * <p>It serves the peer port, on which members talk to each other. When a running cluster is given
 * a shared secret, its members switch from plain text to TLS. During that switch, both kinds of
 * connection arrive.
 *
 * <p>Clients that authenticate with the secret also connect to the peer port. The server recognises
 * them by the name that they request in the TLS handshake, {@link
 * SecretCertificates#CLIENT_SERVER_NAME}. It hands their connections to {@link SecretClients}.
 */
public final class OptionalTlsServer {
  // The first byte of a TLS handshake (RFC 8446 §5.1). No HTTP request starts with it.
  private static final byte HANDSHAKE_RECORD = 22;
  private static final byte MAJOR_VERSION = 3;
  private static final int RECORD_HEAD_BYTES = 5;
  private static final int RECORD_BYTES_MAX = 1 << 14;
  private static final byte[] CLIENT_NAME =
      SecretCertificates.CLIENT_SERVER_NAME.getBytes(StandardCharsets.US_ASCII);

  /** Decides which connections the server accepts. Its methods are called on event loops. */
  public interface Policy {
    /** Creates a server-side TLS engine for one connection. */
    SSLEngine engine();

    /** Whether an established session has proved the secret. */
    boolean accepts(SSLSession session);

    /** Returns the object that takes over client connections. */
    SecretClients clients();

    /**
     * Whether a plain text connection may stay open.
     *
     * @param close lets the policy close the connection later, from any thread
     */
    boolean admitsPlainText(String host, Runnable close, Future<Void> closed);

    /** Reports a failed TLS handshake. The server's exception handler does not get the failure. */
    void handshakeFailed(String host, Throwable failure);
  }

  private OptionalTlsServer() {}

  /**
   * Creates a server that is not listening yet.
   *
   * @param options the server's options, which must not enable TLS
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
        decodeTls(context, bytes, host);
        return;
      }
      // Closing through this context bypasses the HTTP/2 handler, which would wait for open
      // streams.
      if (policy.admitsPlainText(host, context::close, Http2Channel.closed(channel))) {
        context.pipeline().remove(this);
      } else {
        bytes.skipBytes(bytes.readableBytes());
        context.close();
      }
    }

    private void decodeTls(ChannelHandlerContext context, ByteBuf bytes, String host) {
      if (isRecordIncomplete(bytes)) {
        return;
      }
      // A byte search is enough, because the server name only routes the connection.
      if (ByteBufUtil.indexOf(Unpooled.wrappedBuffer(CLIENT_NAME), bytes) >= 0) {
        ByteBuf hello = bytes.readRetainedSlice(bytes.readableBytes());
        policy.clients().take(context.channel(), hello, pipeline -> secureClient(pipeline, host));
        return;
      }
      SslHandler tls = tls(host);
      context.pipeline().addAfter(context.name(), null, new QuietHandshake(tls));
      context.pipeline().replace(this, null, tls);
    }

    /**
     * Whether more bytes of the first TLS record are needed. The result is false for an invalid
     * record, which the handshake then rejects.
     */
    private static boolean isRecordIncomplete(ByteBuf bytes) {
      if (bytes.readableBytes() < RECORD_HEAD_BYTES) {
        return true;
      }
      int length = bytes.getUnsignedShort(bytes.readerIndex() + 3);
      return bytes.getByte(bytes.readerIndex() + 1) == MAJOR_VERSION
          && length <= RECORD_BYTES_MAX
          && bytes.readableBytes() < RECORD_HEAD_BYTES + length;
    }

    private SslHandler tls(String host) {
      SslHandler tls = new SslHandler(policy.engine());
      tls.handshakeFuture()
          .addListener(
              handshake -> {
                if (!handshake.isSuccess()) {
                  policy.handshakeFailed(host, handshake.cause());
                }
              });
      return tls;
    }

    private void secureClient(ChannelPipeline pipeline, String host) {
      SslHandler tls = tls(host);
      pipeline.addLast(tls, new QuietHandshake(tls), new ProofGate(tls, policy));
    }
  }

  /** Lets the bytes of a client pass once its session has proved the secret. */
  private static final class ProofGate extends ChannelInboundHandlerAdapter {
    private final SslHandler tls;
    private final Policy policy;

    ProofGate(SslHandler tls, Policy policy) {
      this.tls = tls;
      this.policy = policy;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for a close.
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (policy.accepts(tls.engine().getSession())) {
        SecretClients.proved(context.channel());
        context.pipeline().remove(this);
        context.fireChannelRead(bytes);
      } else {
        ReferenceCountUtil.release(bytes);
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
