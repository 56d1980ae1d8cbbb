package io.balsa.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests that offer to go on in HTTP/2, as Java's client and curl make them in cleartext. Nothing
 * but the body may become the value.
 */
class HttpUpgradeTest {
  private static final String[] OFFER = {
    "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABkAARAAAAA"
  };

  @TempVertx private static Vertx vertx;
  private static ApiServer server;
  private RawHttp client;

  @BeforeAll
  static void start() {
    server = ApiServer.start(vertx);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void connect() {
    client = server.client();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "10, false", "10, true", "1500000, false", "1500000, true"})
  void takesTheBodyOfJavasClient(int length, boolean asksFirst) throws Exception {
    byte[] value = new byte[length];
    Arrays.fill(value, (byte) 'v');
    HttpClient java = HttpClient.newHttpClient();

    for (int i = 0; i < 2; i++) { // The second on what became of the connection.
      HttpResponse<String> put =
          java.send(
              request("/v1/kv/java", asksFirst).PUT(BodyPublishers.ofByteArray(value)).build(),
              BodyHandlers.ofString());
      assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
      assertThat(client.send("GET", "/v1/kv/java").body()).isEqualTo(value);

      String json =
          "{\"key\":\"YQ==\",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}";
      HttpResponse<String> post =
          java.send(
              request("/v3/kv/put", asksFirst).POST(BodyPublishers.ofString(json)).build(),
              BodyHandlers.ofString());
      assertThat(post.statusCode()).as(post.body()).isEqualTo(200);
      assertThat(client.send("GET", "/v1/kv/a").body()).isEqualTo(value);
    }
  }

  @Test
  void staysInHttp1ForJavasClientWhichCanLoseBytesWhileItSwitches() throws Exception {
    HttpResponse<String> metrics =
        HttpClient.newHttpClient()
            .send(request("/metrics", false).build(), BodyHandlers.ofString());

    assertThat(metrics.statusCode()).isEqualTo(200);
    assertThat(metrics.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
  }

  private static HttpRequest.Builder request(String path, boolean asksFirst) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port + path))
        .expectContinue(asksFirst);
  }

  @Test
  void invitesTheBodyInsteadOfSwitching() {
    client.write("PUT", "/v1/kv/asks", null, offer("Expect: 100-continue", "Content-Length: 10"));
    assertThat(client.read(false).status()).isEqualTo(100);
    client.write("good: also");

    assertThat(client.read(false).status()).isEqualTo(200);
    assertThat(client.send("GET", "/v1/kv/asks").text()).isEqualTo("good: also");
  }

  /** Told of the switch, a client may begin with HTTP/2 at once. */
  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 10", "Transfer-Encoding: chunked"})
  void doesNotSwitchBeforeABodyHasCome(String header) {
    client.write("PUT", "/v1/kv/a", null, offer(header));
    client.write(header.contains("chunked") ? "a\r\ngood: also\r\n0\r\n\r\n" : "good: also");

    assertThat(client.read(false).status()).isEqualTo(200);
    assertThat(client.send("GET", "/v1/kv/a").text()).isEqualTo("good: also");
  }

  @Test
  void switchesWhereThereIsNoBody() {
    client.write("GET", "/version", null, OFFER);

    assertThat(client.read(true).status()).isEqualTo(101);
  }

  /** A proxy may pass on the one header and keep the others, which are for itself. */
  @Test
  void ignoresAnOfferThatIsNotComplete() {
    assertThat(client.send("GET", "/version", "Upgrade: h2c").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "PUT", "POST", "PRINT", "P"})
  void readsARequestThatComesByteByByte(String method) {
    for (byte each :
        (method + " /version HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.US_ASCII)) {
      client.write(new byte[] {each});
    }

    assertThat(client.read(false).status()).isEqualTo(method.equals("GET") ? 200 : 405);
  }

  private static String[] offer(String... more) {
    String[] headers = Arrays.copyOf(OFFER, OFFER.length + more.length);
    System.arraycopy(more, 0, headers, OFFER.length, more.length);
    return headers;
  }
}
