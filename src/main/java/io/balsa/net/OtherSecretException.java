package io.balsa.net;

import java.security.cert.CertificateException;

/**
 * Fails a TLS handshake because the other end's certificate proves none of the accepted cluster
 * secrets.
 */
final class OtherSecretException extends CertificateException {
  OtherSecretException() {
    super(SecretCertificates.OTHER_SECRET);
  }
}
