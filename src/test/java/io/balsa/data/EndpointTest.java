package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
  @Test
  void readsAServerAsPeopleTypeIt() {
    assertThat(Endpoint.ofServer("Host:2379", false)).hasToString("Optional[http://host:2379]");
    assertThat(Endpoint.ofServer("host:2379", true)).hasToString("Optional[https://host:2379]");
    assertThat(Endpoint.ofServer(" http://[::1]:2379/ ", true))
        .hasToString("Optional[http://[::1]:2379]");
    assertThat(Endpoint.ofServer("http://host:2379/v1", false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "http://host, true, http://host:80",
    "HTTPS://Host/, false, https://host:443",
    "https://[::1], false, https://[::1]:443",
    "host, false, http://host:2379",
    "10.0.0.1/, true, https://10.0.0.1:2379",
    "[::1], false, http://[::1]:2379"
  })
  void aServerNeedsNoPort(String text, boolean tls, String url) {
    assertThat(Endpoint.ofServer(text, tls).orElseThrow()).hasToString(url);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2379", ":2379", "host:", "host:0", "::1", "http://", "http://h/v1"})
  void aDefaultPortMendsNothingElse(String text) {
    assertThat(Endpoint.ofServer(text, false)).isEmpty();
  }

  @Test
  void readsNamesAndAddresses() {
    assertThat(Endpoint.parse("http://127.0.0.1:2379"))
        .contains(new Endpoint(false, "127.0.0.1", 2379));
    assertThat(Endpoint.parse("HTTPS://Balsa-0.Balsa_X.svc:1"))
        .contains(new Endpoint(true, "balsa-0.balsa_x.svc", 1));
    assertThat(Endpoint.parse("http://[::1]:65535")).contains(new Endpoint(false, "::1", 65535));
  }

  @Test
  void writesWhatItReads() {
    assertThat(Endpoint.parse("https://[FE80::1]:80").orElseThrow())
        .hasToString("https://[fe80::1]:80");
    assertThat(Endpoint.parse("http://h:80").orElseThrow()).hasToString("http://h:80");
  }

  @Test
  void knowsWildcards() {
    assertThat(Endpoint.parse("http://0.0.0.0:1").orElseThrow().isWildcard()).isTrue();
    assertThat(Endpoint.parse("http://[::]:1").orElseThrow().isWildcard()).isTrue();
    assertThat(Endpoint.parse("http://[0:0:0:0:0:0:0:0]:1").orElseThrow().isWildcard()).isTrue();
    assertThat(Endpoint.parse("http://[::1]:1").orElseThrow().isWildcard()).isFalse();
    assertThat(Endpoint.parse("http://0.0.0.1:1").orElseThrow().isWildcard()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "http://",
        "127.0.0.1:2379",
        "localhost",
        "ftp://h:1",
        "http://h",
        "http://h:",
        "http://h:0",
        "http://h:65536",
        "http://h:99999999999",
        "http://h:-1",
        "http://h:+1",
        "http://h:1/",
        "http://h:1/path",
        "http://h:1?q",
        "http://h:1#f",
        "http://user@h:1",
        "http://h h:1",
        "http://h:1\n",
        "http://256.0.0.1:1",
        "http://1.2.3:1",
        "http://1.2.3.4.:1",
        "http://[::g]:1",
        "http://[1.2.3.4]:1",
        "http://[::1:1",
        "unix://h:1"
      })
  void refusesEverythingElse(String text) {
    assertThat(Endpoint.parse(text)).isEmpty();
  }
}
