package io.balsa.port.netty;

import io.balsa.net.RefusedHandshakes;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.ServerSSLOptions;
import java.util.concurrent.TimeUnit;

/** Creates the client port's servers: HTTP/1.1 and HTTP/2, with the handlers of this package. */
public final class ClientServer {
  // A key of 4,096 bytes is 12 KiB when every byte is escaped.
  private static final int REQUEST_LINE_BYTES_MAX = 16 << 10;
  private static final int HEADERS_BYTES_MAX = 16 << 10;
  private static final int METADATA_BYTES_MAX = 64 << 10; // Of gRPC: signed tokens may be long.
  private static final int FLUSHES_MAX = 256; // Then it flushes before the loop's turn ends.
  // gRPC clients cancel calls with a reset: to end a watch, to give up a lock, and after each
  // KeepAliveOnce of a lease. A connection gets about 15,000 answers a second, 450,000 in a window.
  // Only a client that cancels without waiting for answers sends more resets than this.
  private static final int RESETS_MAX = 1_000_000;
  private static final int RESETS_WINDOW_SECONDS = 30;

  private static final RefusedHandshakes REFUSED =
      new RefusedHandshakes("connection refused port=client");

  private ClientServer() {}

  /**
   * A server that lacks only its request handler, and does not listen yet.
   *
   * @param tls null for cleartext
   * @param streamsMax calls at once on one HTTP/2 connection
   * @param idleMillis closes connections without traffic
   * @param stayMillis how long idle connections stay once the server stops
   * @param connected called for each connection, before its first request
   */
  public static PortServer create(
      Vertx vertx,
      ServerSSLOptions tls,
      long streamsMax,
      long idleMillis,
      long stayMillis,
      ConnectionMemory memory,
      Handler<HttpConnection> connected) {
    return create(
        vertx,
        options(tls, streamsMax, idleMillis),
        stayMillis,
        DescriptorReserve.PROCESS,
        memory,
        connected);
  }

  /**
   * The same for the clients that come to the peer port with the cluster secret. It takes them once
   * it listens, on any address with port 0, and opens no port.
   */
  public static PortServer forSecretClients(
      Vertx vertx,
      SecretClients clients,
      long streamsMax,
      long idleMillis,
      long stayMillis,
      ConnectionMemory memory,
      Handler<HttpConnection> connected) {
    PortServer server =
        AcceptedConnections.withoutPort(
            vertx,
            options(null, streamsMax, idleMillis),
            clients,
            channel ->
                DescriptorReserve.PROCESS.hasRoom() && limit(channel, memory, true, stayMillis));
    return handling(server, /* logsFailures= */ false, connected);
  }

  static PortServer create(
      Vertx vertx,
      HttpServerOptions options,
      long stayMillis,
      DescriptorReserve descriptors,
      ConnectionMemory memory,
      Handler<HttpConnection> connected) {
    boolean secure = options.isSsl();
    PortServer server =
        AcceptedConnections.server(
            vertx,
            options,
            channel -> descriptors.hasRoom() && accept(channel, memory, secure, stayMillis));
    return handling(server, /* logsFailures= */ !secure, connected); // Else REFUSED.watch does.
  }

  private static PortServer handling(
      PortServer server, boolean logsFailures, Handler<HttpConnection> connected) {
    server
        .exceptionHandler(logsFailures ? REFUSED : logged -> {})
        .invalidRequestHandler(ClientServer::refuseUndecodable)
        .connectionHandler(connection -> connected.handle(prepare(connection)));
    return server;
  }

  private static boolean accept(
      Channel channel, ConnectionMemory memory, boolean secure, long stayMillis) {
    if (!limit(channel, memory, secure, stayMillis)) {
      return false;
    }
    if (secure) {
      REFUSED.watch(channel);
    } else {
      UpgradeOffers.install(channel);
    }
    return true;
  }

  private static boolean limit(
      Channel channel, ConnectionMemory memory, boolean secure, long stayMillis) {
    if (!memory.tryAccept(channel, secure)) {
      return false;
    }
    ReadShare.install(channel);
    LastRequests.install(channel, stayMillis);
    return true;
  }

  private static HttpConnection prepare(HttpConnection connection) {
    ChannelHandlerContext context = Channels.vertxHandler(connection);
    if (connection.protocolVersion() == HttpVersion.HTTP_2
        && !ConnectionMemory.tryUpgrade(context.channel())) {
      context.executor().execute(() -> connection.shutdown(0, TimeUnit.SECONDS));
    }
    AuthorityRepair.install(context);
    ReceiveWindows.install(context);
    LastRequests.reinstall(connection, context);
    // Sends all answers of one turn of the event loop with one system call. Vert.x flushes each
    // head
    // and each end of an answer, and a batch of applied entries causes hundreds.
    context
        .pipeline()
        .addBefore(context.name(), null, new FlushConsolidationHandler(FLUSHES_MAX, true));
    return connection;
  }

  private static HttpServerOptions options(ServerSSLOptions tls, long streamsMax, long idleMillis) {
    HttpServerOptions server =
        new HttpServerOptions()
            .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADERS_BYTES_MAX)
            .setInitialSettings(
                new Http2Settings()
                    .setInitialWindowSize(ReceiveWindows.STREAM_BYTES)
                    .setMaxConcurrentStreams(streamsMax)
                    .setMaxHeaderListSize(REQUEST_LINE_BYTES_MAX + METADATA_BYTES_MAX))
            .setHttp2ConnectionWindowSize(ReceiveWindows.CONNECTION_BYTES)
            .setHttp2RstFloodMaxRstFramePerWindow(RESETS_MAX)
            .setHttp2RstFloodWindowDuration(RESETS_WINDOW_SECONDS)
            .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
            // The compression of web sockets rejects a client that sends 129 requests before it
            // reads the first answer.
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setIdleTimeout(Math.toIntExact(idleMillis));
    if (tls != null) {
      server
          .setSsl(true)
          .setUseAlpn(true)
          .setKeyCertOptions(tls.getKeyCertOptions())
          .setTrustOptions(tls.getTrustOptions())
          .setClientAuth(tls.getClientAuth())
          .setEnabledSecureTransportProtocols(tls.getEnabledSecureTransportProtocols());
      tls.getEnabledCipherSuites().forEach(server::addEnabledCipherSuite);
    }
    return server;
  }

  private static void refuseUndecodable(HttpServerRequest request) {
    Throwable cause = request.decoderResult().cause();
    if (cause instanceof TooLongHttpLineException) {
      refuse(
          request,
          Problem.uriTooLong("request line: longer than " + REQUEST_LINE_BYTES_MAX + " bytes"));
    } else if (cause instanceof TooLongHttpHeaderException) {
      refuse(
          request, Problem.headersTooLarge("headers: longer than " + HEADERS_BYTES_MAX + " bytes"));
    } else {
      refuseMalformed(request);
    }
  }

  /** Answers what is not HTTP. */
  public static void refuseMalformed(HttpServerRequest request) {
    refuse(request, Problem.invalid("request: malformed HTTP"));
  }

  /** Closes the connection too: the bytes after such a request cannot be decoded. */
  private static void refuse(HttpServerRequest request, Problem problem) {
    request
        .response()
        .setStatusCode(problem.status())
        .putHeader(HttpHeaders.CONTENT_TYPE, Problem.CONTENT_TYPE)
        .end(JsonText.of(problem::write))
        // Not close(), which lets the other streams of HTTP/2 continue for a while.
        .onComplete(none -> request.connection().shutdown(0, TimeUnit.SECONDS));
  }
}
