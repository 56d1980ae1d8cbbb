package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsFailureTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "(bad_certificate) "})
  void understandsTheWordsOfOlderAndNewerJdks(String alert) {
    assertThat(TlsFailure.reason(refusal(alert + "Received fatal alert: bad_certificate")))
        .contains(
            "refused by the other end, whose log says why: bad_certificate; does it require a"
                + " certificate signed by its CA?");
    assertThat(TlsFailure.reason(refusal(alert + "Empty client certificate chain")))
        .contains("it presents no certificate from a trusted CA");
  }

  private static Throwable refusal(String message) {
    return new SSLHandshakeException(message);
  }
}
