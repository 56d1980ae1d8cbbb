package io.balsa.verticle.peer;

import io.balsa.data.Checks;
import io.balsa.data.Endpoint;
import io.balsa.names.tls.TlsRules;
import io.balsa.wire.Frame;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLSession;

/**
 * The options of the peer transport of one member.
 *
 * @param memberId this member
 * @param name its name, for logs
 * @param host address to listen on
 * @param port port to listen on; 0 selects a free one, and a negative number opens none
 * @param alsoOn further addresses to listen on
 * @param peerUrls URLs of this member, sent to the others; may be empty
 * @param isManaged whether {@code membership=managed}, where members take over addresses of others
 * @param tls empty for cleartext
 * @param queueBytesMax limit of the queue for one member; messages beyond it are dropped
 * @param batchBytesMax limit for several messages in one frame; a larger message gets its own frame
 * @param messageBytesMax the largest message, the same in all members. An append request holds a
 *     single entry of any size, or entries whose {@code encodedBytes} add up to at most raft's
 *     {@code maxMessageBytes}; so the sum of that and of the largest entry suffices. A larger
 *     message is dropped, and raft repeats it forever: with a limit that is too low the others
 *     never catch up
 * @param chunkBytes the size of a part of a snapshot
 * @param heartbeatMillis the least time between two reports that a member is unreachable
 * @param stallMillis a stream is closed after this time without an answer to a ping, a handshake or
 *     a part of a snapshot
 * @param reconnectMinMillis the delay before the first attempt to reconnect; doubled after each
 *     failure
 * @param reconnectMaxMillis the longest delay, and the delay after a refusal
 * @param random for the jitter of these delays; used by one thread
 */
public record PeerOptions(
    long memberId,
    String name,
    long clusterId,
    String host,
    int port,
    List<Endpoint> alsoOn,
    List<String> peerUrls,
    boolean isManaged,
    Optional<Tls> tls,
    long queueBytesMax,
    int batchBytesMax,
    int messageBytesMax,
    int chunkBytes,
    long heartbeatMillis,
    long stallMillis,
    long reconnectMinMillis,
    long reconnectMaxMillis,
    RandomGenerator random) {
  private static final int MEBIBYTE = 1024 * 1024;

  public PeerOptions {
    alsoOn = List.copyOf(alsoOn);
    peerUrls = List.copyOf(peerUrls);
    Checks.argument(
        peerUrls.size() <= Frame.Hello.URLS_MAX,
        "peer: a member has at most %d URLs: %d",
        Frame.Hello.URLS_MAX,
        peerUrls.size());
    Checks.argument(
        reconnectMinMillis > 0 && reconnectMinMillis <= reconnectMaxMillis,
        "peer: reconnect waits must be positive and ascend: %d, %d",
        reconnectMinMillis,
        reconnectMaxMillis);
    Checks.argument(
        batchBytesMax <= messageBytesMax && chunkBytes <= messageBytesMax,
        "peer: batches and chunks must fit into a message: %d and %d > %d bytes",
        batchBytesMax,
        chunkBytes,
        messageBytesMax);
    Checks.argument(
        messageBytesMax <= queueBytesMax,
        "peer: a message must fit into the queue: %d > %d bytes",
        messageBytesMax,
        queueBytesMax);
    Checks.argument(
        heartbeatMillis > 0 && stallMillis > 0,
        "peer: times must be positive: heartbeat %d ms, stall %d ms",
        heartbeatMillis,
        stallMillis);
  }

  /** Options for cleartext, with the default limits. */
  public static PeerOptions of(
      long memberId,
      String name,
      long clusterId,
      String host,
      int port,
      int messageBytesMax,
      RandomGenerator random) {
    return new PeerOptions(
        memberId,
        name,
        clusterId,
        host,
        port,
        List.of(),
        List.of(),
        false,
        Optional.empty(),
        Math.max(64L * MEBIBYTE, 4L * messageBytesMax),
        Math.min(MEBIBYTE / 8, messageBytesMax),
        messageBytesMax,
        Math.min(MEBIBYTE / 8, messageBytesMax),
        100,
        5_000,
        20,
        1_000,
        random);
  }

  /** A copy that listens on further addresses. */
  public PeerOptions withAlsoOn(List<Endpoint> more) {
    return with(more, peerUrls, isManaged, tls, queueBytesMax);
  }

  /** A copy with TLS. */
  public PeerOptions withTls(Tls own) {
    return with(alsoOn, peerUrls, isManaged, Optional.of(own), queueBytesMax);
  }

  /** A copy with URLs of this member for the others. */
  public PeerOptions withPeerUrls(List<String> own) {
    return with(alsoOn, own, isManaged, tls, queueBytesMax);
  }

  /** A copy for a member with managed or manual membership. */
  public PeerOptions withManaged(boolean managed) {
    return with(alsoOn, peerUrls, managed, tls, queueBytesMax);
  }

  /** A copy whose queues hold so many bytes beside two of the largest messages. */
  public PeerOptions withQueueBytes(long bytes) {
    return with(alsoOn, peerUrls, isManaged, tls, bytes + 2L * messageBytesMax);
  }

  /** Whether this member's own URL is https. */
  boolean isHttps() {
    return tls.filter(Tls::isHttps).isPresent();
  }

  Optional<SecretGuard> secret() {
    return tls.flatMap(Tls::secret);
  }

  private PeerOptions with(
      List<Endpoint> more,
      List<String> ownUrls,
      boolean managed,
      Optional<Tls> ownTls,
      long queueBytes) {
    return new PeerOptions(
        memberId,
        name,
        clusterId,
        host,
        port,
        more,
        ownUrls,
        managed,
        ownTls,
        queueBytes,
        batchBytesMax,
        messageBytesMax,
        chunkBytes,
        heartbeatMillis,
        stallMillis,
        reconnectMinMillis,
        reconnectMaxMillis,
        random);
  }

  /**
   * Certificates of this member, and requirements for those of the others.
   *
   * @param key the key and certificate of this member as a server
   * @param clientKey the same as a client
   * @param trust the authorities that sign certificates of members
   * @param rules the allowed TLS versions and cipher suites
   * @param clientAuth whether a member that connects must show a certificate
   * @param names names that the certificate of a peer must have
   * @param isHttps whether this member's own URL is https
   * @param secret present if the certificates come from a cluster secret, which adds TLS to http
   *     URLs
   */
  public record Tls(
      KeyCertOptions key,
      KeyCertOptions clientKey,
      TrustOptions trust,
      TlsRules rules,
      boolean clientAuth,
      AllowedNames names,
      boolean isHttps,
      Optional<SecretGuard> secret) {
    /** For an https URL, with one certificate. */
    public Tls(KeyCertOptions key, TrustOptions trust, boolean clientAuth, AllowedNames names) {
      this(key, key, trust, TlsRules.DEFAULT, clientAuth, names, true, Optional.empty());
    }

    /** Accepts certificates with any name. */
    public Tls(KeyCertOptions key, TrustOptions trust, boolean clientAuth) {
      this(key, trust, clientAuth, AllowedNames.ANY);
    }

    /**
     * The reason to refuse the other end of a connection; empty if it is accepted.
     *
     * @param session null for plain text
     */
    Optional<String> refusal(SSLSession session) {
      if (secret.isPresent()) {
        return secret.get().refusal(session);
      }
      return session == null && !isHttps ? Optional.empty() : names.refusal(session);
    }
  }
}
