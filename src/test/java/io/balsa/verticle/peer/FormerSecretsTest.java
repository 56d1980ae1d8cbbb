package io.balsa.verticle.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.net.SecretCertificates;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests compatibility with release 0.5.0, which mistook a comment in the secret file for the first
 * secret.
 */
class FormerSecretsTest {
  private static final String COMMENT = "# comment";
  private static final String SECRET = "secret";

  private static SecretCertificates commented(String secret, int... clusterVersions)
      throws Exception {
    AcceptedSecrets secrets = new AcceptedSecrets(List.of(secret), List.of(COMMENT, secret));
    for (int version : clusterVersions) {
      secrets.clusterVersion(version);
    }
    return new SecretCertificates(secrets);
  }

  /** Returns the certificates of a member that presents the same certificate as release 0.5.0. */
  private static SecretCertificates plain(String secret) throws Exception {
    return new SecretCertificates(new AcceptedSecrets(List.of(secret), List.of()));
  }

  private static X509Certificate[] chain(SecretCertificates member) throws Exception {
    X509KeyManager keys =
        (X509KeyManager) member.key().getKeyManagerFactory(null).getKeyManagers()[0];
    return keys.getCertificateChain(keys.chooseServerAlias("EC", null, null));
  }

  private static boolean accepts(SecretCertificates member, SecretCertificates peer)
      throws Exception {
    try {
      ((X509TrustManager) member.trust().getTrustManagerFactory(null).getTrustManagers()[0])
          .checkClientTrusted(chain(peer), "EC");
      return true;
    } catch (CertificateException refused) {
      return false;
    }
  }

  @Test
  void theSubjectIsWhatTheLastReleaseExpects() throws Exception {
    X509Certificate shown = chain(commented(SECRET))[0];

    assertThat(shown.getSubjectX500Principal().getName())
        .isEqualTo(SecretCertificates.subject(COMMENT, shown.getPublicKey()));
  }

  @ParameterizedTest
  @CsvSource({"0, true, false", "2, true, false", "5, true, true", "6, false, false"})
  void theCommentCountsUntilTheVersionRises(int version, boolean ofOldRelease, boolean ofThisOne)
      throws Exception {
    SecretCertificates member = commented(SECRET, version);

    assertThat(accepts(member, plain(COMMENT))).isEqualTo(ofOldRelease);
    assertThat(accepts(member, commented("another secret"))).isEqualTo(ofThisOne);
    assertThat(accepts(member, plain("another secret"))).isFalse();
    assertThat(accepts(member, commented(SECRET, 5))).isTrue();
    assertThat(accepts(member, plain(SECRET))).isTrue();
    assertThat(accepts(plain(SECRET), member)).isTrue();
  }

  @Test
  void anOldVersionInTheLogDoesNotBringItBack() throws Exception {
    assertThat(accepts(commented(SECRET, 6, 5), plain(COMMENT))).isFalse();
  }
}
