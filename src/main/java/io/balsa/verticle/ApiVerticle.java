package io.balsa.verticle;

import io.balsa.api.etcd.EtcdApi;
import io.balsa.api.http.HttpApi;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.Endpoint;
import io.balsa.net.ListenAddresses;
import io.balsa.net.RefusedHandshakes;
import io.balsa.port.ApiOptions;
import io.balsa.port.EventLoopState;
import io.balsa.port.netty.AcceptedConnections;
import io.balsa.port.netty.AuthorityRepair;
import io.balsa.port.netty.DescriptorReserve;
import io.balsa.port.netty.LastRequests;
import io.balsa.port.netty.ReadShare;
import io.balsa.port.netty.UpgradeOffers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The client port of one member, on one event loop: HTTP/1.1 and HTTP/2 on the same port. All
 * instances listen on the same addresses and share the connections.
 */
public final class ApiVerticle extends VerticleBase {
  // A key of 4,096 bytes is 12 KiB when every byte is escaped.
  private static final int REQUEST_LINE_BYTES_MAX = 16 << 10;
  private static final int HEADERS_BYTES_MAX = 16 << 10;
  private static final int METADATA_BYTES_MAX = 64 << 10; // Of gRPC: signed tokens may be long.
  // For all requests of a client. HTTP/2's default of 64 KiB allows 1.3 MB/s with a latency of 50
  // ms.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;
  private static final int FLUSHES_MAX =
      256; // Then it flushes before the turn of the event loop ends.
  // gRPC clients cancel calls with a reset: to end a watch, to give up a lock, and after each
  // KeepAliveOnce of a lease. A connection gets about 15,000 answers a second, 450,000 in a window.
  // Only a client that cancels without waiting for answers sends more resets than this.
  private static final int RESETS_MAX = 1_000_000;
  private static final int RESETS_WINDOW_SECONDS = 30;

  private static final RefusedHandshakes REFUSED =
      new RefusedHandshakes("connection refused port=client");

  private final ApiOptions options;
  private final Addresses addresses;
  private final DescriptorReserve descriptors;
  private final List<HttpServer> servers = new ArrayList<>();
  private ReplicaClient replica;
  private EventLoopState loop;
  private HttpApi http;
  private EtcdApi etcd;

  /** The client port of the member at {@code addresses}. */
  public ApiVerticle(ApiOptions options, Addresses addresses) {
    this(options, addresses, DescriptorReserve.PROCESS);
  }

  public ApiVerticle(ApiOptions options, Addresses addresses, DescriptorReserve descriptors) {
    this.options = options;
    this.addresses = addresses;
    this.descriptors = descriptors;
  }

  @Override
  public Future<?> start() {
    PassThroughCodec.register(vertx);
    replica = new ReplicaClient(vertx, addresses);
    loop = EventLoopState.of(vertx, options, replica);
    etcd = new EtcdApi(loop);
    http = new HttpApi(loop, etcd::serveJson);
    List<Future<HttpServer>> listening = new ArrayList<>();
    for (Endpoint address : options.listen()) {
      HttpServer server =
          AcceptedConnections.server(
                  vertx, serverOptions(address.tls()), channel -> accept(channel, address.tls()))
              .exceptionHandler(address.tls() ? told -> {} : REFUSED) // By accept.
              .connectionHandler(this::connected)
              .requestHandler(this::handle)
              .invalidRequestHandler(ApiVerticle::refuseMalformed);
      servers.add(server);
      listening.add(
          ListenAddresses.listen(
              vertx, server, address.host(), address.port(), addresses.prefix()));
    }
    return Future.all(listening);
  }

  @Override
  public Future<?> stop() {
    http.stop();
    etcd.stop();
    loop.slowClients().stop();
    List<Future<Void>> closing = new ArrayList<>();
    for (HttpServer server : servers) {
      closing.add(server.shutdown(options.timeouts().drainMillis(), TimeUnit.MILLISECONDS));
    }
    return Future.join(closing).eventually(replica::close);
  }

  private boolean accept(Channel channel, boolean secure) {
    if (!descriptors.hasRoom()) {
      return false;
    }
    ReadShare.install(channel);
    if (secure) {
      REFUSED.watch(channel);
    } else {
      UpgradeOffers.install(channel);
    }
    return true;
  }

  /** Uses other certificates from the next connection on. Any thread. */
  public Future<?> renew(ServerSSLOptions tls) {
    List<Future<?>> renewed = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      if (options.listen().get(i).tls()) {
        renewed.add(servers.get(i).updateSSLOptions(tls));
      }
    }
    return Future.join(renewed);
  }

  private void connected(HttpConnection connection) {
    AuthorityRepair.install(connection);
    LastRequests.install(connection);
    flushTogether(connection);
    loop.streams().watch(connection);
    loop.slowClients().of(connection);
  }

  /**
   * Sends all answers of one turn of the event loop with one system call. Vert.x flushes each head
   * and each end of an answer, and a batch of applied entries causes hundreds.
   */
  public static void flushTogether(HttpConnection connection) {
    ChannelHandlerContext context = ((ConnectionBase) connection).channelHandlerContext();
    context
        .pipeline()
        .addBefore(context.name(), null, new FlushConsolidationHandler(FLUSHES_MAX, true));
  }

  private void handle(HttpServerRequest request) {
    if (!etcd.serveGrpc(request)) {
      http.handle(request);
    }
  }

  /** The ports listened on once started, in the order of the options. */
  public List<Integer> ports() {
    return servers.stream().map(HttpServer::actualPort).toList();
  }

  private HttpServerOptions serverOptions(boolean secure) {
    HttpServerOptions server =
        new HttpServerOptions()
            .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADERS_BYTES_MAX)
            .setInitialSettings(
                new Http2Settings()
                    .setMaxConcurrentStreams(options.inFlight().maxStreams())
                    .setMaxHeaderListSize(REQUEST_LINE_BYTES_MAX + METADATA_BYTES_MAX))
            .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
            .setHttp2RstFloodMaxRstFramePerWindow(RESETS_MAX)
            .setHttp2RstFloodWindowDuration(RESETS_WINDOW_SECONDS)
            .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
            // The compression of web sockets rejects a client that sends 129 requests before it
            // reads the first answer.
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setIdleTimeout(Math.toIntExact(options.timeouts().idleMillis()));
    if (secure) {
      ServerSSLOptions tls = options.tls();
      server
          .setSsl(true)
          .setUseAlpn(true)
          .setKeyCertOptions(tls.getKeyCertOptions())
          .setTrustOptions(tls.getTrustOptions())
          .setClientAuth(tls.getClientAuth())
          .setEnabledSecureTransportProtocols(tls.getEnabledSecureTransportProtocols());
    }
    return server;
  }

  /**
   * Answers a request that the HTTP decoder rejected, and closes the connection, because the bytes
   * after it cannot be decoded.
   */
  private static void refuseMalformed(HttpServerRequest request) {
    Throwable cause = request.decoderResult().cause();
    if (cause instanceof TooLongHttpLineException) {
      HttpApi.refuseLongLine(request, REQUEST_LINE_BYTES_MAX);
    } else if (cause instanceof TooLongHttpHeaderException) {
      HttpApi.refuseLongHeaders(request, HEADERS_BYTES_MAX);
    } else {
      HttpApi.refuseMalformed(request);
    }
  }
}
