package io.balsa.verticle.peer;

import io.balsa.data.Endpoint;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.internals.Contexts;
import io.balsa.net.ForeignText;
import io.balsa.net.ListenAddresses;
import io.balsa.net.RefusedHandshakes;
import io.balsa.net.TlsMaterial;
import io.balsa.port.netty.HeapSockets;
import io.balsa.port.netty.OptionalTlsServer;
import io.balsa.port.netty.PeerRequest;
import io.balsa.port.netty.ReceiveWindows;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.EnterRequest;
import io.balsa.wire.proto.EnterResponse;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.grpc.common.GrpcHeaderNames;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.server.GrpcProtocol;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening socket for other members. A process without data opens one while it waits to become
 * a member, and closes it before its transport opens the next one on the same port.
 */
public final class PeerPort {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);
  private static final RefusedHandshakes REFUSED =
      new RefusedHandshakes("connection refused port=peer");
  // The frame size of HTTP/2: with fewer frames a batch is cheaper to assemble.
  private static final int HTTP_FRAME_BYTES_MAX = 64 * 1024;
  private static final int STREAMS_PER_CONNECTION_MAX = 8;

  private final Vertx vertx;
  private final PeerOptions options;
  private final GrpcServer grpc;
  private final List<HttpServer> servers; // One for each address, the main one first.
  private final Warnings warnings = new Warnings(LOG);

  PeerPort(Vertx vertx, PeerOptions options) {
    this.vertx = vertx;
    this.options = options;
    this.grpc =
        GrpcServer.server(
            vertx,
            new GrpcServerOptions()
                .removeEnabledProtocol(GrpcProtocol.WEB)
                .removeEnabledProtocol(GrpcProtocol.WEB_TEXT)
                .removeEnabledProtocol(GrpcProtocol.TRANSCODING)
                .setMaxMessageSize(frameBytesMax(options)));
    this.servers = Stream.generate(this::server).limit(1L + options.alsoOn().size()).toList();
  }

  private HttpServer server() {
    return options
        .secret()
        .map(guard -> OptionalTlsServer.create(vertx, httpOptions(options), guard))
        .orElseGet(() -> HeapSockets.server(vertx, httpOptions(options)))
        .connectionHandler(this::prepare)
        .exceptionHandler(REFUSED)
        .requestHandler(this::serve);
  }

  private void prepare(HttpConnection connection) {
    connection.exceptionHandler(
        options.isHttps() || options.secret().isPresent() ? PeerPort::logFailure : REFUSED);
    ReceiveWindows.installForPeer(connection);
  }

  /**
   * Opens the port of a process that is not a member yet.
   *
   * @param grants present where members are discovered
   * @param callee returns the identity with which it grants
   * @param candidate returns what a managed process shows; empty in manual mode
   */
  public static Future<PeerPort> open(
      Vertx vertx,
      PeerOptions options,
      Optional<JoinGrantStore> grants,
      Supplier<JoinGrants.Callee> callee,
      Supplier<Optional<Candidate>> candidate) {
    // The first port of a JVM loads hundreds of classes.
    return Contexts.executeInInternalPool(
            vertx.getOrCreateContext(),
            () -> {
              PeerPort port = new PeerPort(vertx, options);
              port.answer(PeerMethods.DESCRIBE, (_, response) -> show(candidate.get(), response));
              grants.ifPresent(kept -> port.grant(kept, callee, () -> null));
              return port;
            })
        .compose(port -> port.listen().map(port));
  }

  private static void show(
      Optional<Candidate> candidate, GrpcServerResponse<?, DescribeResponse> response) {
    candidate.ifPresentOrElse(
        self -> end(response, ClusterDescriptionCodec.encode(self)),
        () -> end(response, GrpcStatus.FAILED_PRECONDITION, "no data yet"));
  }

  /**
   * Answers the call Enter.
   *
   * @param cluster returns null while the members are unknown
   */
  void grant(
      JoinGrantStore grants,
      Supplier<JoinGrants.Callee> self,
      Supplier<ClusterDescription> cluster) {
    answer(
        PeerMethods.ENTER,
        (asked, response) -> {
          JoinGrants.Callee callee = self.get();
          ClusterDescription known = cluster.get();
          vertx
              .executeBlocking(() -> grants.answer(read(asked), callee, known), false)
              .onSuccess(answer -> end(response, write(answer)))
              .onFailure(failure -> unavailable(response, failure));
        });
  }

  private void serve(HttpServerRequest request) {
    String host = String.valueOf(request.connection().remoteAddress().host());
    SSLSession session = request.connection().sslSession();
    Optional<String> stranger = options.tls().flatMap(tls -> tls.refusal(session));
    if (stranger.isPresent()) {
      warnings.warn(host, "refused peer " + host + ": " + stranger.get());
      refuse(request, GrpcStatus.PERMISSION_DENIED, stranger.get());
      return;
    }
    warnings.forget(host);
    options
        .secret()
        .ifPresent(
            guard -> {
              guard.readSealHeader(session, request.headers());
              guard.addSealHeader(request.response().headers());
            });
    String encoding = request.getHeader(GrpcHeaderNames.GRPC_ENCODING);
    if (encoding == null || encoding.equals("identity")) {
      grpc.handle(new PeerRequest(request));
      return;
    }
    // Members do not compress, and a few compressed bytes could expand beyond the heap.
    refuse(request, GrpcStatus.UNIMPLEMENTED, "no compression is supported");
  }

  /** Refuses a request before gRPC handles it, and closes its connection. */
  private static void refuse(HttpServerRequest request, GrpcStatus status, String reason) {
    request
        .response()
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/grpc")
        .putHeader(GrpcHeaderNames.GRPC_STATUS, Integer.toString(status.code))
        .putHeader(GrpcHeaderNames.GRPC_MESSAGE, escaped(reason))
        .end()
        .onComplete(none -> request.connection().shutdown(0, TimeUnit.SECONDS));
  }

  /** Percent-encodes a status message, as gRPC requires in headers. */
  private static String escaped(String reason) {
    return URLEncoder.encode(reason, StandardCharsets.UTF_8).replace('+', ' ');
  }

  <Q, R> void handle(ServiceMethod<Q, R> method, Handler<GrpcServerRequest<Q, R>> handler) {
    grpc.callHandler(method, handler);
  }

  /** Serves a unary method. */
  <Q, R> void answer(ServiceMethod<Q, R> method, BiConsumer<Q, GrpcServerResponse<Q, R>> answerer) {
    handle(
        method,
        request -> {
          boolean[] asked = {false};
          request.handler(
              question -> {
                if (!asked[0]) {
                  asked[0] = true;
                  answerer.accept(question, request.response());
                }
              });
          request.invalidMessageHandler(
              invalid -> {
                if (!asked[0]) {
                  asked[0] = true;
                  end(request.response(), GrpcStatus.INVALID_ARGUMENT, "malformed question");
                }
              });
          request.endHandler(
              none -> {
                if (!asked[0]) {
                  end(request.response(), GrpcStatus.INVALID_ARGUMENT, "no question");
                }
              });
        });
  }

  Future<?> listen() {
    Future<?> listening = listen(servers.get(0), options.host(), options.port());
    for (int i = 1; i < servers.size(); i++) {
      HttpServer server = servers.get(i);
      Endpoint url = options.alsoOn().get(i - 1);
      listening =
          listening.compose(
              none ->
                  listen(server, url.host(), url.port())
                      .recover(failure -> close().transform(done -> Future.failedFuture(failure))));
    }
    return listening;
  }

  private Future<HttpServer> listen(HttpServer server, String host, int port) {
    return ListenAddresses.listen(
        vertx,
        server,
        host,
        port,
        "peer " + Long.toHexString(options.memberId()),
        "change listen-peer-urls");
  }

  /** Replaces the certificates for new connections. */
  public Future<?> renew(PeerOptions.Tls tls) {
    return tls.isHttps()
        ? Future.all(
            servers.stream().map(server -> server.updateSSLOptions(sslOptions(tls))).toList())
        : Future.succeededFuture();
  }

  /** The listening port. */
  int number() {
    return servers.get(0).actualPort();
  }

  /** Closes the port and its calls. The data directory may be given back afterwards. */
  public Future<Void> close() {
    return close(Duration.ZERO);
  }

  /** The same, but open calls get a GOAWAY and this time to end. */
  Future<Void> close(Duration grace) {
    return Future.join(servers.stream().map(server -> server.shutdown(grace)).toList())
        .<Void>mapEmpty()
        .eventually(
            () -> options.secret().map(SecretGuard::sealStored).orElseGet(Future::succeededFuture));
  }

  /** A frame holds one large message or a batch, and its overhead. */
  static long frameBytesMax(PeerOptions options) {
    return options.messageBytesMax() + 1024L;
  }

  private static void unavailable(GrpcServerResponse<?, ?> response, Throwable failure) {
    LOG.warn("cannot respond to a join request reason={}", failure.getMessage());
    end(response, GrpcStatus.UNAVAILABLE, "join grants cannot be stored now");
  }

  /** Sends an answer, if the caller still waits. */
  static <R> void end(GrpcServerResponse<?, R> response, R answer) {
    tryTo(() -> response.end(answer));
  }

  /** Sends an error, if the caller still waits. */
  static void end(GrpcServerResponse<?, ?> response, GrpcStatus status, String reason) {
    tryTo(() -> response.status(status).statusMessage(reason).end());
  }

  // A response does not tell whether it has ended. Vert.x throws IllegalStateException if it
  // has, and NullPointerException if the connection is closed.
  private static void tryTo(Runnable end) {
    try {
      end.run();
    } catch (IllegalStateException | NullPointerException nobodyWaits) {
      LOG.debug("nobody waits for the answer any more: {}", nobodyWaits.toString());
    }
  }

  private static JoinRequest read(EnterRequest asked) {
    return new JoinRequest(
        asked.getClusterId(), asked.getMemberId(), asked.getName(), asked.getNonce());
  }

  private static EnterResponse write(JoinAnswer answer) {
    return EnterResponse.newBuilder()
        .setMemberId(answer.from())
        .setReason(answer.reason())
        .setVerdict(
            switch (answer.verdict()) {
              case LATER -> EnterResponse.Verdict.LATER;
              case GRANTED -> EnterResponse.Verdict.GRANTED;
              case REFUSED -> EnterResponse.Verdict.REFUSED;
              case REMOVED -> EnterResponse.Verdict.REMOVED;
            })
        .build();
  }

  /** Only for debugging: a failed connection ends its streams, which report it. */
  private static void logFailure(Throwable failure) {
    LOG.debug("connection of a peer failed: {}", ForeignText.of(failure));
  }

  private static HttpServerOptions httpOptions(PeerOptions options) {
    int window = Math.max(65_535, options.messageBytesMax());
    HttpServerOptions http =
        new HttpServerOptions()
            .setTcpNoDelay(true)
            .setTracingPolicy(TracingPolicy.IGNORE) // Streams belong to many requests.
            // Pings keep silent streams open. A connection that does not answer
            // them is closed.
            .setIdleTimeout(Math.toIntExact(4 * options.stallMillis()))
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setHttp2ConnectionWindowSize(window)
            .setInitialSettings(
                new Http2Settings()
                    .setInitialWindowSize(window)
                    .setMaxFrameSize(HTTP_FRAME_BYTES_MAX)
                    .setMaxConcurrentStreams(STREAMS_PER_CONNECTION_MAX));
    options
        .tls()
        .filter(PeerOptions.Tls::isHttps)
        .ifPresent(
            tls -> {
              http.setSsl(true)
                  .setUseAlpn(true)
                  .setKeyCertOptions(tls.key())
                  .setTrustOptions(tls.trust())
                  .setClientAuth(clientAuth(tls));
              TlsMaterial.restrict(http.getSslOptions(), tls.rules());
            });
    return http;
  }

  private static ServerSSLOptions sslOptions(PeerOptions.Tls tls) {
    return TlsMaterial.restrict(new ServerSSLOptions(), tls.rules())
        .setUseAlpn(true)
        .setKeyCertOptions(tls.key())
        .setTrustOptions(tls.trust())
        .setClientAuth(clientAuth(tls));
  }

  private static ClientAuth clientAuth(PeerOptions.Tls tls) {
    return tls.clientAuth() ? ClientAuth.REQUIRED : ClientAuth.NONE;
  }
}
