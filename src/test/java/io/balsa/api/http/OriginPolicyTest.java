package io.balsa.api.http;

import static io.balsa.api.http.KeyResourceTest.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.port.WebAccess;
import io.vertx.core.Vertx;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginPolicyTest {
  private static final byte[] TXN =
      "{\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\"}}]}".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] PUT =
      "{\"key\":\"YQ==\",\"value\":\"MQ==\"}".getBytes(StandardCharsets.US_ASCII);

  @TempVertx private static Vertx vertx;
  private ApiServer server;
  private RawHttp client;

  private void start(WebAccess web) {
    server = ApiServer.start(vertx, options -> options.withWebAccess(web));
    client = server.client();
  }

  @AfterEach
  void stop() {

    server.close();
  }

  @Test
  void servesNoPageOfAnotherSite() {
    start(WebAccess.OWN_PAGES);
    String foreign = "Origin: http://evil.example";
    String rule =
        "Origin: found 'http://evil.example', expected a page of this member or of an origin that the setting cors allows";

    assertProblem(
        client.send("POST", "/v1/txn", TXN, foreign, "Content-Type: text/plain"), 403, rule);
    assertProblem(client.send("PUT", "/v1/kv/a", TXN, foreign), 403, rule);
    assertProblem(client.send("POST", "/v3/kv/put", PUT, foreign), 403, rule);
    assertProblem(client.send("POST", "/v3/watch", PUT, foreign), 403, rule);
    assertProblem(client.send("GET", "/v1/watch", foreign, "Accept: text/event-stream"), 403, rule);
    assertProblem(
        client.send(
            "POST", "/etcdserverpb.KV/Put", PUT, foreign, "Content-Type: application/grpc-web"),
        403,
        rule);
    assertProblem(client.send("OPTIONS", "/v1/kv/a", foreign), 403, rule);
    assertProblem(
        client.send("GET", "/v1/kv/a", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: no-cors"),
        403,
        "Sec-Fetch-Site: found 'cross-site', expected a page of this member or of an origin that the setting cors allows");
    assertThat(server.replica.requests).isEmpty();
  }

  @Test
  void clientsThatAreNoBrowsersNoticeNothing() {
    start(WebAccess.OWN_PAGES);

    assertThat(client.send("POST", "/v1/txn", TXN).status()).isEqualTo(200);
    assertThat(client.send("POST", "/v3/kv/put", PUT).status()).isEqualTo(200);
    assertThat(send("GET", "/v1/kv/a", "any.name:1").status()).isEqualTo(200);
  }

  @Test
  void aLinkOfAnotherSiteLeadsHere() {
    start(WebAccess.OWN_PAGES);

    assertThat(
            client
                .send("GET", "/version", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: navigate")
                .status())
        .isEqualTo(200);
  }

  /** The page that a member serves itself, however people call it. */
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:2379, 127.0.0.1:2379",
    "http://[::1]:2379, [::1]:2379",
    "http://localhost:8080, localhost:8080",
    "http://localhost, localhost",
    "http://Db1.example:2379, db1.example:2379",
    "https://db1.example, db1.example",
    "https://store.example, 127.0.0.1:2379", // Behind a proxy.
    "http://listed.example, listed.example:80"
  })
  void servesItsOwnPages(String origin, String host) {
    start(
        new WebAccess(List.of(), List.of("Listed.example", "*"))
            .advertisedAs(List.of("http://db1.example:2379", "https://store.example:443")));

    assertThat(send("PUT", "/v1/kv/a", host, "Origin: " + origin, "Content-Length: 0").status())
        .isEqualTo(200);
  }

  /** A page of the same machine, or one whose owner lets its name stand for our address. */
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:3000, 127.0.0.1:2379",
    "http://localhost:3000, localhost:2379",
    "http://localhost:2379, 127.0.0.1:2379",
    "http://evil.example:2379, evil.example:2379",
    "http://127.0.0.1.evil.example:2379, 127.0.0.1.evil.example:2379",
    "http://db1.example:3000, db1.example:2379",
    "null, 127.0.0.1:2379",
    "null, 'null'",
    "file://, 127.0.0.1:2379",
    "chrome-extension://abc, 127.0.0.1:2379"
  })
  void servesNoOtherPageOfThisAddress(String origin, String host) {
    start(WebAccess.OWN_PAGES.advertisedAs(List.of("http://db1.example:2379")));

    assertProblem(
        send("PUT", "/v1/kv/a", host, "Origin: " + origin, "Content-Length: 0"), 403, null);
  }

  /** The proxy has put the member's address into Host. */
  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:8080, 200",
    "http://localhost:8080, 200",
    "http://db1.example:8080, 200",
    "https://ingress.example, 200",
    "http://rebound.example, 403",
    "null, 403"
  })
  void theLivePageProvesItsOriginBehindAProxy(String origin, int status) {
    start(WebAccess.OWN_PAGES.advertisedAs(List.of("http://db1.example:2379")));
    String from = "Origin: " + origin;

    assertThat(client.send("POST", "/v3/kv/put", PUT, from, "Balsa-Page: 1").status())
        .isEqualTo(status);
    assertThat(client.send("POST", "/v3/kv/put", PUT, from).status()).isEqualTo(403);
    assertThat(
            client
                .send("OPTIONS", "/v3/kv/put", from, "Access-Control-Request-Headers: balsa-page")
                .status())
        .isEqualTo(403);
  }

  @Test
  void everyScriptOfThePageLoadsThroughAProxy() {
    start(WebAccess.OWN_PAGES);

    assertThat(new File("src/main/resources/io/balsa/api/http/page").list())
        .filteredOn(name -> name.endsWith(".js"))
        .isNotEmpty()
        .allMatch(
            name ->
                client.send("GET", "/page/" + name, "Origin: http://proxy.example").status()
                    == 200);
  }

  @Test
  void onlyThePagesScriptsAreServedToAnyOrigin() {
    start(WebAccess.OWN_PAGES);
    String from = "Origin: http://proxy.example";

    RawHttp.Answer script = client.send("GET", "/page/main.js", from);

    assertThat(script.status()).isEqualTo(200);
    assertThat(script.header("access-control-allow-origin")).isNull();
    assertThat(client.send("GET", "/page/../v1/kv/main.js", from).status()).isEqualTo(403);
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://console.example:8443", "*"})
  void letsAnAllowedPageSendAndRead(String allowed) {
    start(new WebAccess(List.of(allowed), List.of("*")));
    String origin = "Origin: https://console.example:8443";

    RawHttp.Answer preflight =
        client.send(
            "OPTIONS",
            "/v3/kv/put",
            origin,
            "Access-Control-Request-Method: POST",
            "Access-Control-Request-Headers: authorization,content-type",
            "Access-Control-Request-Private-Network: true");
    RawHttp.Answer put = client.send("PUT", "/v1/kv/a", new byte[1], origin);
    RawHttp.Answer json = client.send("POST", "/v3/kv/put", PUT, origin);

    assertThat(preflight.status()).isEqualTo(200);
    assertThat(preflight.header("access-control-allow-methods"))
        .isEqualTo("GET, HEAD, PUT, POST, DELETE");
    assertThat(preflight.header("access-control-allow-headers"))
        .isEqualTo("authorization,content-type");
    assertThat(preflight.header("access-control-allow-private-network")).isEqualTo("true");
    for (RawHttp.Answer answer : List.of(preflight, put, json)) {
      assertThat(answer.status()).isEqualTo(200);
      assertThat(answer.header("access-control-allow-origin"))
          .isEqualTo("https://console.example:8443");
      assertThat(answer.header("vary")).isEqualTo("origin");
    }
    assertThat(
            client.send("PUT", "/v1/kv/a", new byte[1], "Origin: https://console.example").status())
        .isEqualTo(allowed.equals("*") ? 200 : 403);
  }

  @Test
  void servesOnlyItsOwnAndTheListedHosts() {
    start(new WebAccess(List.of(), List.of("db.example")));

    assertThat(send("GET", "/version", "DB.example:2379").status()).isEqualTo(200);
    assertThat(send("GET", "/version", "localhost").status()).isEqualTo(200);
    assertThat(send("GET", "/version", "10.1.0.7:2379").status()).isEqualTo(200);
    assertProblem(
        send("GET", "/version", "evil.example:2379"),
        421,
        "Host: found 'evil.example', expected an IP address, localhost, or a name in this member's client URLs; to serve that host, add it to the setting host-whitelist");
  }

  /** HAProxy's check without arguments; etcd answers it for any path. */
  @Test
  void answersTheCheckOfAProxy() {
    start(WebAccess.OWN_PAGES);
    client.write("OPTIONS / HTTP/1.0\r\n\r\n");

    assertThat(client.read(true).status()).isEqualTo(200);
    assertThat(client.isClosedByServer()).isTrue();
    for (String path : List.of("*", "/health", "/v3/kv/range", "/v1/kv/a")) {
      try (RawHttp other = server.client()) {
        assertThat(other.send("OPTIONS", path).status()).as(path).isEqualTo(200);
      }
    }
  }

  private RawHttp.Answer send(String method, String target, String host, String... headers) {
    String head = method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\n";
    for (String header : headers) {
      head += header + "\r\n";
    }
    client.write(head + "\r\n");
    return client.read(false);
  }
}
