package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretCertificatesTest {
  /** A member of 0.10.0 whose secret follows a comment proves the comment in its subject. */
  @ParameterizedTest
  @CsvSource({
    "secret, secret, true",
    "a comment, secret, true",
    "a comment, a comment, false",
    "a comment, another secret, false"
  })
  void theSubjectOrTheIssuerMustProveTheSecret(String subject, String issuer, boolean isAccepted)
      throws Exception {
    KeyPair pair = SecretCertificates.newKey();
    X509Certificate shown =
        SecretCertificates.certificate(
            pair,
            SecretCertificates.subject(subject, pair.getPublic()),
            SecretCertificates.subject(issuer, pair.getPublic()));

    assertThat(accepts(new SecretCertificates(List.of("secret")), shown)).isEqualTo(isAccepted);
  }

  private static boolean accepts(SecretCertificates member, X509Certificate shown)
      throws Exception {
    try {
      ((X509TrustManager) member.trust().getTrustManagerFactory(null).getTrustManagers()[0])
          .checkClientTrusted(new X509Certificate[] {shown}, "EC");
      return true;
    } catch (CertificateException refused) {
      return false;
    }
  }
}
