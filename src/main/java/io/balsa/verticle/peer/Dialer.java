package io.balsa.verticle.peer;

import io.balsa.data.Endpoint;
import io.balsa.net.HostLookup;
import io.balsa.net.TlsFailure;
import io.balsa.net.TlsMaterial;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.tracing.TracingPolicy;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Opens HTTP/2 connections to peer URLs. Resolves the host name for each connection, unless the
 * peer has just shown its address.
 */
final class Dialer {
  // Behind NAT the expected address is wrong, and must not hold up the name for long.
  private static final long EXPECTED_MILLIS = 1_000;
  private static final int EXPECTED_MAX = 256;

  private final Map<String, String> expected = new HashMap<>(); // IP addresses, by URL.
  private final HttpClientAgent client;
  private final AllowedNames names;
  private final HostLookup hosts;
  private final long connectTimeoutMillis;
  private final AtomicInteger turn = new AtomicInteger(); // Selects one of the addresses of a host.

  /**
   * @param tls certificates of this member; empty if all URLs are cleartext
   */
  Dialer(Vertx vertx, Optional<PeerOptions.Tls> tls, long connectTimeoutMillis) {
    HttpClientOptions http =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setUseAlpn(true)
            .setTcpNoDelay(true)
            .setTracingPolicy(TracingPolicy.IGNORE) // Streams belong to many requests.
            .setConnectTimeout(Math.toIntExact(connectTimeoutMillis));
    tls.ifPresent(own -> http.setKeyCertOptions(own.key()).setTrustOptions(own.trust()));
    this.client = vertx.createHttpClient(http);
    this.names = tls.map(PeerOptions.Tls::names).orElse(AllowedNames.ANY);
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
      return connect(peer, target, expected.get(url))
          .recover(failure -> Future.failedFuture(TlsFailure.ofConnecting(target.isSsl(), failure)))
          .compose(this::checked);
    } catch (IllegalArgumentException | IllegalStateException e) {
      return Future.failedFuture(e);
    }
  }

  private Future<HttpClientConnection> connect(
      Endpoint peer, HttpConnectOptions target, String expectedAt) {
    if (expectedAt != null) {
      Future<HttpClientConnection> attempt = connect(target, expectedAt);
      return attempt
          .timeout(EXPECTED_MILLIS, TimeUnit.MILLISECONDS)
          .onFailure(late -> attempt.onSuccess(HttpClientConnection::close))
          .recover(failure -> connect(peer, target, null));
    }
    return hosts
        .find(peer.host(), connectTimeoutMillis)
        .compose(
            found ->
                connect(target, found.get(Math.floorMod(turn.getAndIncrement(), found.size()))));
  }

  private Future<HttpClientConnection> connect(HttpConnectOptions target, String address) {
    return client.connect(
        new HttpConnectOptions(target)
            .setServer(SocketAddress.inetSocketAddress(target.getPort(), address)));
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
    if (expected.size() == EXPECTED_MAX) {
      expected.clear();
    }
    expected.put(url, Endpoint.urlHost(address));
    return true;
  }

  /** A stream to the URL did not open: from now on its name counts again. */
  void doubt(String url) {
    expected.remove(url);
  }

  private static boolean isIp(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  private Future<HttpClientConnection> checked(HttpClientConnection connection) {
    Optional<String> stranger = names.refusal(connection.sslSession());
    if (stranger.isEmpty()) {
      return Future.succeededFuture(connection);
    }
    connection.close();
    return Future.failedFuture(new SSLPeerUnverifiedException(stranger.get()));
  }

  /** Replaces the certificates for new connections. */
  Future<?> renew(PeerOptions.Tls tls) {
    return client.updateSSLOptions(TlsMaterial.client(tls.key(), tls.trust()));
  }

  Future<Void> close() {
    return Future.join(client.close(), hosts.close()).mapEmpty();
  }
}
