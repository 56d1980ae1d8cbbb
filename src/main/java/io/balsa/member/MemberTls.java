package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.config.MemberConfig;
import io.balsa.engine.disk.PeerTlsFile;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.engine.request.Reply;
import io.balsa.net.CertificateExpiries;
import io.balsa.net.Certificates;
import io.balsa.net.TlsMaterial;
import io.balsa.net.TlsSources;
import io.balsa.port.netty.SecretClients;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.AllowedNames;
import io.balsa.verticle.peer.PeerOptions;
import io.balsa.verticle.peer.SecretGuard;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.ServerSSLOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of one member, for clients and for other members, or its cluster secret.
 * Certificates are renewed when their files change. Any thread.
 */
final class MemberTls {
  private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);

  private final Vertx vertx;
  private final MemberConfig config;
  private final Certificates clients; // Null without such files, as the next two.
  private final Certificates peers;
  private final Certificates peerClients;
  private final SecretGuard secret; // Null without one.
  private volatile boolean isClosed;

  private MemberTls(
      Vertx vertx,
      MemberConfig config,
      Certificates clients,
      Certificates peers,
      Certificates peerClients,
      SecretGuard secret) {
    this.vertx = vertx;
    this.config = config;
    this.clients = clients;
    this.peers = peers;
    this.peerClients = peerClients;
    this.secret = secret;
  }

  /**
   * Reads the files, and rereads them when they change, until {@link #close}.
   *
   * @return fails with a message that names the file which cannot be used
   */
  static Future<MemberTls> open(Vertx vertx, MemberConfig config) {
    config.peerSecurity().exposure().ifPresent(exposure -> LOG.warn("{}", exposure));
    Optional<MemberConfig.PeerTls> files = config.peerTls();
    Future<Certificates> clients =
        certificates(vertx, "client port of " + config.name(), config.clientTls());
    Future<Certificates> peers =
        certificates(
            vertx, "peer port of " + config.name(), files.map(MemberConfig.PeerTls::files));
    Future<Certificates> peerClients =
        certificates(
            vertx,
            "peer connections of " + config.name(),
            files.flatMap(MemberConfig.PeerTls::clientFiles));
    List<String> secrets = config.peerSecurity().secrets();
    Future<SecretGuard> secret =
        secrets.isEmpty()
            ? Future.succeededFuture()
            : vertx.executeBlocking(() -> new SecretGuard(secrets));
    return Future.join(clients, peers, peerClients, secret)
        .map(
            all ->
                new MemberTls(
                    vertx,
                    config,
                    clients.result(),
                    peers.result(),
                    peerClients.result(),
                    secret.result()))
        .andThen(
            ifFailed(
                failure ->
                    Stream.of(clients, peers, peerClients).forEach(each -> close(each.result()))));
  }

  /** Null without files. */
  private static Future<Certificates> certificates(
      Vertx vertx, String user, Optional<TlsSources> files) {
    return files.isEmpty() ? Future.succeededFuture() : Certificates.open(vertx, user, files.get());
  }

  /** For the client port; null without TLS. */
  ServerSSLOptions client() {
    return clients == null ? null : client(clients.current());
  }

  /**
   * Reads from a data directory whether it allows plain text among members. Must precede all
   * connections to them.
   *
   * @return fails if the directory needs a secret that the settings lack
   */
  Future<Void> enter(DataDir directory) {
    PeerTlsFile note = new PeerTlsFile(directory);
    return vertx.executeBlocking(
        () -> {
          if (secret != null) {
            begin(note);
          } else if (peer().filter(own -> own.isHttps() && own.clientAuth()).isEmpty()) {
            note.startWithoutSecret();
          }
          return null;
        });
  }

  private void begin(PeerTlsFile note) throws StorageException {
    Stage before = secret.stage(); // A healing may find the directory emptied.
    if (before == Stage.SEALED) {
      note.store(before);
    }
    Stage stage = note.start(before == Stage.MIXED || config.peerSecurity().allowsPlainText());
    secret.begin(stage, () -> keepSeal(note));
    if (stage == Stage.MIXED) {
      LOG.warn("accepting plain text on the peer port until all members have the cluster secret");
    }
  }

  /** A member that has not stored its seal gets it from its peers again. */
  private Future<?> keepSeal(PeerTlsFile note) {
    if (isClosed) {
      return Future.succeededFuture();
    }
    return vertx
        .executeBlocking(
            () -> {
              note.store(Stage.SEALED);
              return null;
            },
            false)
        .andThen(
            ifFailed(
                failure ->
                    LOG.warn(
                        "the next start will accept plain text until it meets a member reason={}",
                        failure.getMessage())))
        .otherwiseEmpty();
  }

  /** For all connections between members; empty without TLS. */
  Optional<PeerOptions.Tls> peer() {
    return secret != null ? Optional.of(secret.tls()) : config.peerTls().map(this::peer);
  }

  /** The clients that come to the peer port; empty without a cluster secret. */
  Optional<SecretClients> secretClients() {
    return Optional.ofNullable(secret).map(SecretGuard::clients);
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
    Function<TlsMaterial, Future<?>> use = changed -> renew(renewed);
    List<Certificates> used = Stream.of(peers, peerClients).filter(Objects::nonNull).toList();
    used.forEach(each -> each.use(use));
    return () -> used.forEach(each -> each.leave(use));
  }

  /** One at a time, so that the newest pair of certificates is handed over last. */
  private synchronized Future<?> renew(Function<PeerOptions.Tls, Future<?>> renewed) {
    return renewed.apply(peer().orElseThrow());
  }

  /** What leaves the peer port unprotected. */
  List<Reply.Warning> warnings() {
    return config.peerSecurity().exposure().or(this::transition).stream()
        .map(detail -> new Reply.Warning(Reply.Warning.PEERS_INSECURE, detail))
        .toList();
  }

  private Optional<String> transition() {
    if (secret == null || secret.stage() != Stage.MIXED) {
      return Optional.empty();
    }
    List<String> missing = secret.missing();
    return Optional.of(
        "the peer port accepts plain text until all members have the cluster secret"
            + (missing.isEmpty()
                ? ""
                : ": restart "
                    + String.join(", ", missing)
                    + " with it, or remove a member that is gone"));
  }

  /** For each port with TLS, the certificate that expires first. */
  List<Reply.Certificate> ends() {
    return Stream.of(ends("client", clients), ends("peer", peers, peerClients))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Reply.Certificate> ends(String port, Certificates... used) {
    return Stream.of(used)
        .flatMap(Stream::ofNullable)
        .flatMap(each -> each.firstExpiry().stream())
        .min(Comparator.comparing(CertificateExpiries.Expiry::ends))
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
    isClosed = true;
    close(clients);
    close(peers);
    close(peerClients);
  }

  private static void close(Certificates certificates) {
    if (certificates != null) {
      certificates.close();
    }
  }

  private static ServerSSLOptions client(TlsMaterial pem) {
    return TlsMaterial.restrict(new ServerSSLOptions(), pem.rules())
        .setUseAlpn(true)
        .setKeyCertOptions(pem.keyCert())
        .setTrustOptions(pem.trust())
        .setClientAuth(pem.authorities() == null ? ClientAuth.NONE : ClientAuth.REQUIRED);
  }

  private PeerOptions.Tls peer(MemberConfig.PeerTls settings) {
    TlsMaterial pem = peers.current();
    return new PeerOptions.Tls(
        pem.keyCert(),
        (peerClients == null ? pem : peerClients.current()).keyCert(),
        pem.trust(),
        pem.rules(),
        pem.authorities() != null,
        new AllowedNames(settings.allowedCommonNames(), settings.allowedHostnames()),
        config.listenPeerUrl().tls(),
        Optional.empty());
  }
}
