package io.balsa.verticle.peer;

import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.names.tls.TlsRules;
import io.balsa.net.SecretCertificates;
import io.balsa.net.TlsFailure;
import io.balsa.port.netty.OptionalTlsServer;
import io.balsa.port.netty.SecretClients;
import io.netty.handler.ssl.NotSslRecordException;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requires a member's incoming and outgoing peer connections to prove the cluster secret over TLS.
 *
 * <p>While a running cluster is adopting a secret, plain text connections are still allowed, and
 * this class tracks them. Once all members have the secret, the member is <em>sealed</em>: it
 * closes those connections and refuses plain text permanently.
 *
 * <p>One instance serves a member from its start to its stop. This class is thread-safe.
 */
public final class SecretGuard implements OptionalTlsServer.Policy {
  private static final Logger LOG = LoggerFactory.getLogger(SecretGuard.class);

  /** Marks the requests and responses of a sealed member. It is trusted only over TLS. */
  private static final String SEALED_HEADER = "balsa-sealed";

  private static final String NO_SECRET = "it speaks plain text, without the cluster secret";

  private final SecretCertificates certificates;
  private final String hint;
  private final SecretClients clients = new SecretClients();
  // This field and the next three are guarded by this object's lock.
  private final Warnings warnings = new Warnings(LOG);
  private final Set<Runnable> plainConnections = new HashSet<>();
  private Supplier<Future<?>> storeSeal = Future::succeededFuture;
  private Future<?> sealStored = Future.succeededFuture();
  private volatile Stage stage = Stage.STRICT;
  private volatile List<String> missing = List.of();

  /**
   * Creates a guard that refuses plain text unless {@link #begin} allows it. This generates a key,
   * which is too slow for an event loop.
   */
  public SecretGuard(List<String> secrets) throws GeneralSecurityException {
    this.certificates = new SecretCertificates(secrets);
    this.hint = SecretCertificates.hint(secrets);
  }

  /** Returns the TLS options for all peer connections of the member. */
  public PeerOptions.Tls tls() {
    return new PeerOptions.Tls(
        certificates.key(),
        certificates.key(),
        certificates.trust(),
        TlsRules.DEFAULT,
        true,
        AllowedNames.ANY,
        false,
        Optional.of(this));
  }

  /**
   * Sets the initial stage, as derived from the data directory. Call this before the port opens.
   *
   * @param store records in the data directory that the member is sealed
   */
  public synchronized void begin(Stage start, Supplier<Future<?>> store) {
    stage = stage == Stage.SEALED ? stage : start;
    storeSeal = store;
  }

  public Stage stage() {
    return stage;
  }

  /** Returns the names of the members that are delaying the switch to TLS. */
  public List<String> missing() {
    return missing;
  }

  void missing(List<String> names) {
    missing = names;
  }

  /** Closes all plain text connections, and refuses plain text permanently. */
  void seal() {
    List<Runnable> open;
    synchronized (this) {
      if (stage == Stage.SEALED) {
        return;
      }
      if (stage == Stage.MIXED) {
        LOG.info("all members have the cluster secret, refusing plain text from now on");
      }
      stage = Stage.SEALED;
      open = new ArrayList<>(plainConnections);
      sealStored = storeSeal.get();
    }
    open.forEach(Runnable::run);
  }

  /** Completes when any pending write of the seal to the data directory has finished. */
  synchronized Future<?> sealStored() {
    return sealStored;
  }

  /** Adds the seal header to a request or response, if this member is sealed. */
  void addSealHeader(MultiMap headers) {
    if (stage == Stage.SEALED) {
      headers.set(SEALED_HEADER, "true");
    }
  }

  /**
   * Seals this member too if a peer reports over TLS that it is sealed.
   *
   * @param session a session that has passed {@link #refusal}; null for plain text
   */
  void readSealHeader(SSLSession session, MultiMap headers) {
    if (session != null && headers.contains(SEALED_HEADER)) {
      seal();
    }
  }

  /**
   * The reason to refuse a peer; empty if it is accepted.
   *
   * @param session null for plain text
   */
  Optional<String> refusal(SSLSession session) {
    if (session == null) {
      return stage == Stage.MIXED ? Optional.empty() : Optional.of(NO_SECRET);
    }
    return certificates.accepts(session)
        ? Optional.empty()
        : Optional.of(SecretCertificates.OTHER_SECRET + hint);
  }

  /**
   * Registers a plain text connection, which is closed when the member is sealed. Returns false if
   * plain text is not allowed.
   */
  synchronized boolean trackPlainText(Runnable close, Future<Void> closed) {
    if (stage != Stage.MIXED) {
      return false;
    }
    plainConnections.add(close);
    closed.onComplete(done -> release(close));
    return true;
  }

  private synchronized void release(Runnable close) {
    plainConnections.remove(close);
  }

  @Override
  public SSLEngine engine() {
    return certificates.serverEngine();
  }

  @Override
  public boolean accepts(SSLSession session) {
    return certificates.accepts(session);
  }

  @Override
  public SecretClients clients() {
    return clients;
  }

  @Override
  public boolean admitsPlainText(String host, Runnable close, Future<Void> closed) {
    boolean isAdmitted = trackPlainText(close, closed);
    if (!isAdmitted) {
      warn(host, NO_SECRET);
    }
    return isAdmitted;
  }

  @Override
  public void handshakeFailed(String host, Throwable failure) {
    explain(failure).ifPresent(reason -> warn(host, reason));
  }

  private synchronized void warn(String host, String reason) {
    warnings.warn(host, "refused peer " + host + ": " + reason);
  }

  /** Whether a handshake has failed because the other end has no TLS. */
  static boolean isPlainText(Throwable failure) {
    return failure instanceof NotSslRecordException
        || (failure.getCause() != null && isPlainText(failure.getCause()));
  }

  /** Explains a failed handshake as a problem with the secret; empty if TLS is not the cause. */
  Optional<String> explain(Throwable failure) {
    if (isPlainText(failure)) {
      return Optional.of(
          NO_SECRET + "; to join a cluster that does not have it yet, set insecure-peers=true");
    }
    if (TlsFailure.isOtherSecret(failure)) {
      return Optional.of(SecretCertificates.OTHER_SECRET + hint);
    }
    if (TlsFailure.isRejectedByOtherEnd(failure)) {
      return Optional.of("it does not accept this member's cluster secret" + hint);
    }
    return TlsFailure.reason(failure)
        .map(reason -> "it does not prove the cluster secret: " + reason);
  }
}
