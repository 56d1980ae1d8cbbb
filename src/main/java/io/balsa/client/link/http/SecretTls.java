package io.balsa.client.link.http;

import io.balsa.internals.Contexts;
import io.balsa.net.SecretCertificates;
import io.balsa.net.TlsFailure;
import io.balsa.net.TlsMaterial;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.ClientSSLOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sets up mutual TLS for a client that authenticates with the shared cluster secret instead of
 * CA-issued certificates. In the handshake, the client and the member prove to each other that they
 * know the secret; see {@link SecretCertificates}. This class is thread-safe.
 */
final class SecretTls {
  private final Context owner;
  private final Future<?> inUse;
  private final String hint;

  /**
   * Starts generating the client's key in the background.
   *
   * @param use applies the resulting TLS options to all connections
   */
  SecretTls(Context owner, List<String> secrets, Function<ClientSSLOptions, Future<?>> use) {
    this.owner = owner;
    this.hint = SecretCertificates.hint(secrets);
    // Use the internal pool: the application's workers may all be waiting for this client.
    this.inUse = Contexts.executeInInternalPool(owner, () -> options(secrets)).compose(use::apply);
  }

  private static ClientSSLOptions options(List<String> secrets) throws GeneralSecurityException {
    SecretCertificates own = new SecretCertificates(secrets);
    return TlsMaterial.client(own.key(), own.trust())
        .setEnabledSecureTransportProtocols(Set.of(SecretCertificates.PROTOCOL));
  }

  /** Completes on the caller's context when the options are in use. */
  Future<?> ready() {
    if (inUse.succeeded()) {
      return Future.succeededFuture();
    }
    Promise<Object> here = Contexts.promise(owner.owner());
    inUse.onComplete(here::succeed, here::fail);
    return here.future();
  }

  /** Rewords a connection failure to name its likely cause, such as a different cluster secret. */
  Throwable explained(Throwable failure) {
    if (failure instanceof SSLHandshakeException && !isTlsFailure(failure.getCause())) {
      // Vert.x reports a connection that is lost during the handshake as a failure of TLS.
      return new IOException(
          "closed before the handshake: it is starting, stopping or busy", failure.getCause());
    }
    if (TlsFailure.mayBeClosingPort(failure)) {
      return new SSLHandshakeException(
          "it does not accept this client's cluster secret, or is stopping" + hint);
    }
    return TlsFailure.reason(failure)
        .map(
            reason ->
                TlsFailure.isOtherSecret(failure)
                    ? reason
                        + ", or a CA's certificate: seeds must name a peer port with this secret"
                        + hint
                    : "it is not a peer port with a cluster secret: " + reason)
        .<Throwable>map(SSLHandshakeException::new)
        .orElse(failure);
  }

  private static boolean isTlsFailure(Throwable cause) {
    return cause == null || TlsFailure.reason(cause).isPresent();
  }
}
