package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsTest {
  private static final Endpoint A = new Endpoint(false, "a", 1);
  private static final Endpoint B = new Endpoint(true, "b", 2);

  @Test
  void staysWithOneUntilItIsLeft() {
    Endpoints endpoints = Endpoints.of(List.of("http://a:1", "https://b:2"), false);

    assertThat(endpoints.current()).isEqualTo(A);
    assertThat(endpoints.current()).isEqualTo(A);
    endpoints.leave(A);
    assertThat(endpoints.current()).isEqualTo(B);
    endpoints.leave(B);
    assertThat(endpoints.current()).isEqualTo(A);
  }

  @Test
  void manyThatFailAtOneEndpointGoOnByOne() {
    Endpoints endpoints = Endpoints.of(List.of("http://a:1", "https://b:2", "http://c:3"), false);

    endpoints.leave(A);
    endpoints.leave(A);
    endpoints.leave(A);

    assertThat(endpoints.current()).isEqualTo(B);
  }

  @Test
  void countsOneThatIsGivenTwiceOnce() {
    assertThat(Endpoints.of(List.of("http://a:1", "HTTP://A:1"), false).count()).isEqualTo(1);
  }

  @Test
  void takesThemAsPeopleTypeThem() {
    assertThat(Endpoints.of(List.of(" http://a:1/", "a:1"), false).count()).isEqualTo(1);
    assertThat(Endpoints.of(List.of("b:2"), true).current()).isEqualTo(B);
    assertThat(Endpoints.of(List.of("https://b", "https://b:443"), false).count()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "ftp://a:1", "http://a:", "http://a:1/v1", "http://a:0", "http://a:65536"})
  void refusesWhatIsNoEndpoint(String text) {
    assertThatThrownBy(() -> Endpoints.of(List.of("http://a:1", text), false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "endpoints: found '"
                + text
                + "', expected a host or an http or https URL, with an optional port and no path");
  }

  @Test
  void refusesNone() {
    assertThatThrownBy(() -> Endpoints.of(List.of(), false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("endpoints: found none, expected one or more");
  }
}
