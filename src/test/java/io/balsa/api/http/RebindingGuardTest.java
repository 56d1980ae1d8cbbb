package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.data.Endpoint;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which host names a real member serves. */
class RebindingGuardTest {
  private static final String OTHER = "other.example";

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private final String url = Ports.freeUrl();
  private final int port = Endpoint.parse(url).orElseThrow().port();
  private TestMember member;

  private void start(UnaryOperator<BalsaOptions> change) {
    member =
        TestMember.start(
            vertx, change.apply(TestMember.small(directory).setListenClientUrls(List.of(url))));
    assertThat(Http.send("PUT", url + "/v1/kv/a", "private").statusCode()).isEqualTo(200);
  }

  @AfterEach
  void stop() {
    await(member.balsa().stop());
  }

  private static RawHttp.Answer send(int port, String line, String host, String rest) {
    return RawHttp.once(
        port, (line + " HTTP/1.1\r\nHost: " + host + "\r\n" + rest).getBytes(US_ASCII));
  }

  private int read(String host) {
    return send(port, "GET /v1/kv/a", host, "\r\n").status();
  }

  @Test
  void byDefaultNoProtocolOfABrowserIsServedUnderAnotherName() {
    start(options -> options);
    String socket =
        """
        Connection: Upgrade\r
        Upgrade: websocket\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
        \r
        """;
    String range = "Content-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";

    assertThat(
            List.of(
                send(port, "GET /v1/kv/a", OTHER + ":" + port, "\r\n"),
                send(port, "GET /v1/kv/a", "localhost." + OTHER, "\r\n"),
                send(port, "GET /v1/watch?key=a", OTHER, "\r\n"),
                send(port, "GET /metrics", OTHER, "\r\n"),
                send(port, "POST /v3/kv/range", OTHER, range),
                send(port, "GET /v3/watch", OTHER, socket)))
        .allSatisfy(
            answer -> {
              assertThat(answer.status()).isEqualTo(421);
              assertThat(answer.text()).contains(OTHER, "host-whitelist");
            });
    assertThat(send(port, "POST /v3/kv/range", "localhost", range).status()).isEqualTo(200);
  }

  @Test
  void probesForwardedPortsAndTheMembersOwnNamesAreServed() {
    String metricsUrl = Ports.freeUrl();
    start(
        options ->
            options
                .setAdvertiseClientUrls(List.of("http://n1.example:2379"))
                .setCors(List.of("http://proxy.example:8080"))
                .setListenMetricsUrls(List.of(metricsUrl)));

    assertThat(List.of("localhost:1", "10.1.0.7", "[::1]:2379", "N1.example", "proxy.example:8080"))
        .allMatch(host -> read(host) == 200);
    assertThat(read(OTHER)).isEqualTo(421);
    assertThat(RawHttp.once(port, "OPTIONS / HTTP/1.0\r\n\r\n".getBytes(US_ASCII)).status())
        .isEqualTo(200);
    int metricsPort = Endpoint.parse(metricsUrl).orElseThrow().port();
    assertThat(send(metricsPort, "GET /metrics", OTHER, "\r\n").status()).isEqualTo(200);
  }

  @Test
  void aStarServesEveryName() {
    start(options -> options.setHostWhitelist(List.of("*")));

    assertThat(read(OTHER)).isEqualTo(200);
  }

  @Test
  void aMemberWithALoginServesAProxysName() {
    start(options -> options);
    String login = "Authorization: " + new TestUsers(url).enable().token("root") + "\r\n";

    assertThat(read(OTHER)).isEqualTo(401);
    assertThat(send(port, "PUT /v1/kv/a", OTHER, login + "Content-Length: 3\r\n\r\nnew").status())
        .isEqualTo(200);
    assertThat(send(port, "GET /v1/kv/a", OTHER, login + "\r\n").text()).isEqualTo("new");
  }
}
