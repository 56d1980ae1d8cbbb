package io.balsa.member;

import io.balsa.config.MemberConfig;
import io.balsa.engine.request.Reply;
import io.balsa.net.Certificates;
import io.balsa.net.Expiries;
import io.balsa.net.PemFiles;
import io.balsa.net.TlsMaterial;
import io.balsa.verticle.peer.AllowedNames;
import io.balsa.verticle.peer.PeerOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.ServerSSLOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The certificates of one member, for clients and for other members. They are renewed when their
 * files change. Any thread.
 */
final class MemberTls {
  private final Certificates clients; // Null without TLS, as peers.
  private final Certificates peers;
  private final AllowedNames names; // Of the peers.

  private MemberTls(Certificates clients, Certificates peers, AllowedNames names) {
    this.clients = clients;
    this.peers = peers;
    this.names = names;
  }

  /**
   * Reads the files, and rereads them when they change, until {@link #close}.
   *
   * @return fails with a message that names the file which cannot be used
   */
  static Future<MemberTls> open(Vertx vertx, MemberConfig config) {
    Optional<PemFiles> peerFiles = config.peerTls().map(MemberConfig.PeerTls::files);
    AllowedNames names =
        config
            .peerTls()
            .map(tls -> new AllowedNames(tls.allowedCommonNames(), tls.allowedHostnames()))
            .orElse(AllowedNames.ANY);
    return certificates(vertx, "client port of " + config.name(), config.clientTls())
        .compose(
            clients ->
                certificates(vertx, "peer port of " + config.name(), peerFiles)
                    .map(peers -> new MemberTls(clients, peers, names))
                    .onFailure(failure -> close(clients)));
  }

  /** Null without files. */
  private static Future<Certificates> certificates(
      Vertx vertx, String user, Optional<PemFiles> files) {
    return files.isEmpty() ? Future.succeededFuture() : Certificates.open(vertx, user, files.get());
  }

  /** For the client port; null without TLS. */
  ServerSSLOptions client() {
    return clients == null ? null : client(clients.current());
  }

  /** For all connections between members; empty without TLS. */
  Optional<PeerOptions.Tls> peer() {
    return Optional.ofNullable(peers).map(own -> peer(own.current()));
  }

  /** Calls {@code renewed} with the options of the client port, now and after each change. */
  void useForClients(Function<ServerSSLOptions, Future<?>> renewed) {
    if (clients != null) {
      clients.use(pem -> renewed.apply(client(pem)));
    }
  }

  /**
   * Calls {@code renewed} with the options between members, now and after each change.
   *
   * @return ends the calls
   */
  Runnable useForPeers(Function<PeerOptions.Tls, Future<?>> renewed) {
    if (peers == null) {
      return () -> {};
    }
    Function<TlsMaterial, Future<?>> use = pem -> renewed.apply(peer(pem));
    peers.use(use);
    return () -> peers.leave(use);
  }

  /** What leaves the peer port unprotected. */
  List<Reply.Warning> warnings() {
    return List.of();
  }

  /** For each port with TLS, the certificate that expires first. */
  List<Reply.Certificate> ends() {
    return Stream.of(ends("client", clients), ends("peer", peers))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Reply.Certificate> ends(String port, Certificates... used) {
    return Stream.of(used)
        .flatMap(Stream::ofNullable)
        .flatMap(each -> each.firstExpiry().stream())
        .min(Comparator.comparing(Expiries.Expiry::ends))
        .map(
            first ->
                new Reply.Certificate(
                    port,
                    first.ends().toEpochMilli(),
                    switch (first.kind()) {
                      case LEAF -> Reply.Certificate.Kind.LEAF;
                      case ISSUER -> Reply.Certificate.Kind.ISSUER;
                      case TRUSTED -> Reply.Certificate.Kind.TRUSTED;
                    },
                    first.subject()));
  }

  void close() {
    close(clients);
    close(peers);
  }

  private static void close(Certificates certificates) {
    if (certificates != null) {
      certificates.close();
    }
  }

  private static ServerSSLOptions client(TlsMaterial pem) {
    return new ServerSSLOptions()
        .setUseAlpn(true)
        .setKeyCertOptions(pem.keyCert())
        .setTrustOptions(pem.trust())
        .setClientAuth(pem.authorities() == null ? ClientAuth.NONE : ClientAuth.REQUIRED);
  }

  private PeerOptions.Tls peer(TlsMaterial pem) {
    return new PeerOptions.Tls(pem.keyCert(), pem.trust(), pem.authorities() != null, names);
  }
}
