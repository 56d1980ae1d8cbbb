package io.balsa.client.link.http;

import io.balsa.data.KeyProof;
import io.vertx.core.http.HttpClientRequest;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509KeyManager;

/**
 * Adds a {@link KeyProof} header to HTTP requests, which shows that the sender holds the private
 * key of the TLS client certificate.
 *
 * <p>A member requires this proof to run a request as the user that the certificate identifies. The
 * TLS handshake is not enough, because a browser or proxy also presents its certificate on behalf
 * of others. This class is thread-safe.
 */
final class KeyProofs {
  private record Proof(Certificate certificate, String text) {}

  // The two latest proofs. A request that started before the certificate was renewed still gets a
  // connection with the old certificate.
  private volatile List<Proof> proofs = List.of();

  /** Computes the proof for a key that new connections will use. A null argument is ignored. */
  synchronized void add(KeyManagerFactory keys) {
    if (keys == null) {
      return;
    }
    X509KeyManager manager = (X509KeyManager) keys.getKeyManagers()[0];
    String alias = manager.chooseClientAlias(new String[] {"RSA", "EC", "EdDSA"}, null, null);
    try {
      Proof latest =
          new Proof(
              manager.getCertificateChain(alias)[0], KeyProof.of(manager.getPrivateKey(alias)));
      proofs = proofs.isEmpty() ? List.of(latest) : List.of(latest, proofs.get(0));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign with a private key that passed validation", e);
    }
  }

  /** Adds the proof if the connection has presented a certificate. */
  HttpClientRequest addTo(HttpClientRequest request) {
    SSLSession session = request.connection().sslSession();
    Certificate[] presented = session == null ? null : session.getLocalCertificates();
    for (Proof proof : proofs) {
      if (presented != null && proof.certificate().equals(presented[0])) {
        return request.putHeader(KeyProof.HEADER, proof.text());
      }
    }
    return request;
  }
}
