package io.balsa.verticle.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestAuthority;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** As Go's VerifyHostname, by which etcd decides. */
class AllowedNamesTest {
  @TempDir static Path dir;
  private static X509Certificate certificate;

  @BeforeAll
  static void issue() throws Exception {
    new TestAuthority(dir, "authority")
        .issueFor("n1", "N2.example", "*.peers.example", "10.0.0.1", "0:0:0:0:0:0:0:1");
    try (InputStream pem = Files.newInputStream(dir.resolve("n1.pem"))) {
      certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "n2.example, true",
    "n1, false", // The common name is none of a host.
    "a.peers.example, true",
    "a.b.peers.example, false",
    "peers.example, false",
    "10.0.0.1, true",
    "10.0.0.2, false",
    "::1, true",
    "[::1], true",
  })
  void hostnamesAreAmongTheAlternativeNames(String host, boolean allowed) {
    AllowedNames names = new AllowedNames(List.of(), List.of("other.example", host));
    assertThat(names.refusal(certificate).isEmpty()).isEqualTo(allowed);
  }

  @Test
  void commonNamesMustBeTheSame() {
    assertThat(new AllowedNames(List.of("n0", "n1"), List.of()).refusal(certificate)).isEmpty();
    assertThat(new AllowedNames(List.of("N1"), List.of()).refusal(certificate))
        .contains("certificate of CN=n1: its common name must be one of [N1]");
  }
}
