package io.balsa.verticle.peer;

import io.balsa.data.Endpoint;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.net.HostLookup;
import io.balsa.net.SecretCertificates;
import io.balsa.net.TlsFailure;
import io.balsa.net.TlsMaterial;
import io.balsa.port.netty.HeapSockets;
import io.balsa.port.netty.Http2Channel;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.tracing.TracingPolicy;
import java.net.ProtocolException;
import java.nio.channels.ClosedChannelException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Opens HTTP/2 connections to peer URLs. Resolves the host name for each connection, unless the
 * peer has just shown its address.
 *
 * <p>With a cluster secret it dials TLS whatever the URL says. While plain text is allowed, it
 * dials again without TLS if the other end has answered in plain text.
 *
 * <p>A server that refuses this member's certificate looks like one that is closing its port. So
 * the dialer tries again shortly: only a refusal happens twice.
 */
final class Dialer {
  // A server may close its connections a moment before its port.
  private static final long CLOSING_MILLIS = 100;
  // Behind NAT the expected address is wrong, and must not hold up the name for long.
  private static final long EXPECTED_MILLIS = 1_000;
  private static final int EXPECTED_MAX = 256;
  // Beyond the deadline of every call, which takes a silent process for slow and not for foreign.
  private static final long HANDSHAKE_SECONDS_MAX = 30;
  // No connection is pooled. Not 0: closing a client without a cleaner cancels the timer with ID 0.
  private static final int CLEANER_MILLIS = 3_600_000;

  private final Map<String, String> expected = new HashMap<>(); // IP addresses, by URL.
  private final Set<String> slow =
      new HashSet<>(); // URLs whose expected address has answered late.
  private final HttpClientAgent client;
  private final Optional<PeerOptions.Tls> tls;
  private final SecretGuard guard; // Null without a secret.
  private final boolean areUrlsOfMembers;
  private final Vertx vertx;
  private final HostLookup hosts;
  private final long connectTimeoutMillis;
  private final AtomicInteger turn = new AtomicInteger(); // Selects one of the addresses of a host.
  private final Set<Future<HttpClientConnection>> attempts = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /**
   * @param tls certificates of this member; empty if all URLs are cleartext
   * @param areUrlsOfMembers whether the cluster vouches for the URLs. An http URL is then dialled
   *     despite {@link AllowedNames}, because its member has not changed to https yet
   */
  Dialer(
      Vertx vertx,
      Optional<PeerOptions.Tls> tls,
      long connectTimeoutMillis,
      boolean areUrlsOfMembers) {
    this.tls = tls;
    this.guard = tls.flatMap(PeerOptions.Tls::secret).orElse(null);
    this.areUrlsOfMembers = areUrlsOfMembers;
    HttpClientOptions http =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setUseAlpn(true)
            .setTcpNoDelay(true)
            .setTracingPolicy(TracingPolicy.IGNORE) // Streams belong to many requests.
            .setConnectTimeout(Math.toIntExact(connectTimeoutMillis));
    tls.ifPresent(own -> http.setKeyCertOptions(own.clientKey()).setTrustOptions(own.trust()));
    tls.ifPresent(own -> TlsMaterial.restrict(http.getSslOptions(), own.rules()));
    if (guard != null) {
      http.setEnabledSecureTransportProtocols(Set.of(SecretCertificates.PROTOCOL))
          .setSslHandshakeTimeout(HANDSHAKE_SECONDS_MAX);
    }
    PoolOptions unused = new PoolOptions().setCleanerPeriod(CLEANER_MILLIS);
    this.client = HeapSockets.clientBuilder(vertx).with(http).with(unused).build();
    this.vertx = vertx;
    this.hosts = new HostLookup(vertx);
    this.connectTimeoutMillis = connectTimeoutMillis;
  }

  /** Connects to a URL. Fails if it is malformed, or if Vert.x is closing. */
  Future<HttpClientConnection> dial(String url) {
    try {
      Endpoint peer =
          Endpoint.parse(url)
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "peer url must be " + Endpoint.RULE + ": " + url));
      HttpConnectOptions target =
          new HttpConnectOptions().setHost(peer.urlHost()).setPort(peer.port()).setSsl(peer.tls());
      return connect(url, peer, target).compose(this::checked);
    } catch (IllegalArgumentException | IllegalStateException e) {
      return Future.failedFuture(e);
    }
  }

  private Future<HttpClientConnection> connect(
      String url, Endpoint peer, HttpConnectOptions target) {
    String address = expected.get(url);
    if (address == null) {
      return connectByName(peer, target);
    }
    Future<HttpClientConnection> attempt = connect(target, address);
    return attempt
        .timeout(EXPECTED_MILLIS, TimeUnit.MILLISECONDS)
        .recover(
            failure -> {
              attempt.onSuccess(late -> answeredLate(url, address, late));
              return connectByName(peer, target);
            });
  }

  /** A peer that has just started may be slow, and it shows its address only once. */
  private void answeredLate(String url, String address, HttpClientConnection connection) {
    expected.putIfAbsent(url, address);
    slow.add(url);
    connection.close();
  }

  private Future<HttpClientConnection> connectByName(Endpoint peer, HttpConnectOptions target) {
    return hosts
        .find(peer.host(), connectTimeoutMillis)
        .compose(
            found ->
                connect(target, found.get(Math.floorMod(turn.getAndIncrement(), found.size()))));
  }

  private Future<HttpClientConnection> connect(HttpConnectOptions target, String address) {
    if (guard == null) {
      return connect(target, address, target.isSsl());
    }
    return connect(target, address, true)
        .recover(
            failure ->
                SecretGuard.isPlainText(failure) && !target.isSsl() && guard.stage() == Stage.MIXED
                    ? connect(target, address, false)
                    : Future.failedFuture(ofSecret(failure)));
  }

  private Future<HttpClientConnection> connect(
      HttpConnectOptions target, String address, boolean isTls) {
    HttpConnectOptions server =
        new HttpConnectOptions(target)
            .setSsl(isTls)
            .setServer(SocketAddress.inetSocketAddress(target.getPort(), address));
    return attempt(server)
        .recover(
            failure ->
                TlsFailure.mayBeClosingPort(failure)
                    ? vertx.timer(CLOSING_MILLIS).compose(closed -> attempt(server))
                    : Future.failedFuture(failure))
        .recover(failure -> Future.failedFuture(explained(isTls, failure)));
  }

  private Future<HttpClientConnection> attempt(HttpConnectOptions server) {
    if (isClosed) {
      return Future.failedFuture(new ClosedChannelException());
    }
    Future<HttpClientConnection> attempt = client.connect(server);
    attempts.add(attempt);
    return attempt.andThen(done -> attempts.remove(attempt));
  }

  /** Vert.x reports a connection that is lost during the handshake as a failure of TLS. */
  private Throwable ofSecret(Throwable failure) {
    Throwable cause =
        failure instanceof SSLHandshakeException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return guard.explain(cause).<Throwable>map(SSLHandshakeException::new).orElse(cause);
  }

  private static Throwable explained(boolean isTls, Throwable failure) {
    Throwable meaning = TlsFailure.ofConnecting(isTls, failure);
    return isTls || meaning.equals(failure)
        ? meaning
        : new ProtocolException(
            "closed without a response: does the other end expect https, or a cluster secret?");
  }

  /**
   * Tries this IP address first for the URL: the JVM and name servers keep an old one for many
   * seconds. Returns false if the URL has no host name.
   */
  boolean expect(String url, String address) {
    boolean isName = Endpoint.parse(url).filter(peer -> !isIp(peer.host())).isPresent();
    if (!isName || !isIp(address)) {
      return false;
    }
    if (expected.size() >= EXPECTED_MAX) {
      expected.clear();
      slow.clear();
    }
    expected.put(url, Endpoint.urlHost(address));
    return true;
  }

  /**
   * A stream to the URL did not open: from now on its name counts again, unless the address was
   * slow.
   */
  void doubt(String url) {
    if (!slow.remove(url)) {
      expected.remove(url);
    }
  }

  private static boolean isIp(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  private Future<HttpClientConnection> checked(HttpClientConnection connection) {
    HeapSockets.connected(connection);
    SSLSession session = connection.sslSession();
    if (session == null && guard != null) {
      Http2Channel channel = Http2Channel.ofDialled(connection);
      guard.trackPlainText(channel::abort, channel.closed());
    }
    boolean isVouchedFor = session == null && guard == null && areUrlsOfMembers;
    Optional<String> stranger =
        isVouchedFor ? Optional.empty() : tls.flatMap(own -> own.refusal(session));
    if (stranger.isEmpty()) {
      return Future.succeededFuture(connection);
    }
    connection.close();
    return Future.failedFuture(new SSLPeerUnverifiedException(stranger.get()));
  }

  /** Adds to the headers of a call what the callee should know of this member. */
  void introduce(MultiMap headers) {
    if (guard != null) {
      guard.addSealHeader(headers);
    }
  }

  /** Takes the same from the headers of an answer. */
  void answered(HttpClientConnection connection, MultiMap headers) {
    if (guard != null) {
      guard.readSealHeader(connection.sslSession(), headers);
    }
  }

  /** Replaces the certificates for new connections. */
  Future<?> renew(PeerOptions.Tls renewed) {
    return client.updateSSLOptions(
        TlsMaterial.restrict(
            TlsMaterial.client(renewed.clientKey(), renewed.trust()), renewed.rules()));
  }

  /**
   * Closes all connections, once no attempt is under way. Vert.x warns "Connection evicted" if it
   * closes one that still waits for the server's SETTINGS, and offers no handler before them.
   *
   * @param graceMillis the longest wait for those attempts
   */
  Future<Void> close(long graceMillis) {
    isClosed = true;
    return Future.join(
            attempts.stream()
                .map(each -> each.timeout(graceMillis, TimeUnit.MILLISECONDS))
                .toList())
        .transform(over -> Future.join(client.close(), hosts.close()).mapEmpty());
  }
}
