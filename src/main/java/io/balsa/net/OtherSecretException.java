package io.balsa.net;

import java.security.cert.CertificateException;

/**
 * Fails a TLS handshake because the other end has not proved that it knows an accepted cluster
 * secret. Its certificate must carry that proof; see {@link SecretCertificates}.
 */
final class OtherSecretException extends CertificateException {
  OtherSecretException() {
    super(SecretCertificates.OTHER_SECRET);
  }
}
