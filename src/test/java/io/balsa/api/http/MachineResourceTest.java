package io.balsa.api.http;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.Stock;
import io.balsa.examples.Tally;
import io.balsa.kit.Alarms;
import io.balsa.kit.Echo;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The machines of a real member, as curl sees them. */
class MachineResourceTest {
  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static TestMember member;

  @BeforeAll
  static void start() {
    member =
        TestMember.start(
            vertx,
            TestMember.small(directory)
                .addMachine(new Tally())
                .addMachine(new Stock())
                .addMachine(new Alarms("alarms"))
                .addMachine(new Echo("écho")));
  }

  private static HttpResponse<String> post(String path, String body, String... headers) {
    return Http.send("POST", member.url() + path, body, headers);
  }

  /** Sends what {@code curl -d} sends, which does not escape the path. */
  private static String curl(String path, String body) throws IOException {
    String request =
        "POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: %d\r\n"
            + "Content-Type: application/x-www-form-urlencoded\r\n\r\n%s";
    int length = body.getBytes(StandardCharsets.UTF_8).length;
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
      socket
          .getOutputStream()
          .write(request.formatted(path, length, body).getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static List<String> batch(String... calls) {
    return post("/v1/batch", String.join("\n", calls).replace('\'', '"'))
        .body()
        .lines()
        .sorted()
        .map(line -> line.replaceAll("\"revision\":\\d+,", "").replace('"', '\''))
        .toList();
  }

  @Test
  void takesJsonAndAnswersJson() throws IOException {
    String applied =
        curl("/v1/machines/stock/commands", "{\"Deliver\": {\"item\": \"nails\", \"count\": 5}}");

    String key = "/v1/kv/" + Stock.TYPE.keyPrefix() + "item/nails";
    String revision = Http.get(member.port(), key).headers().firstValue("ETag").orElseThrow();
    assertThat(applied)
        .startsWith("HTTP/1.1 200")
        .containsIgnoringCase("Content-Type: application/json")
        .contains("Balsa-Revision: " + revision.replace("\"", "") + "\r\n", "Balsa-Leader: true")
        .endsWith("\r\n\r\n5");
    assertThat(curl("/v1/machines/stock/queries", "{\"Available\":{\"item\":\"nails\"}}"))
        .endsWith("\r\n\r\n5");
  }

  @Test
  void passesTheBytesOnUntouched() throws IOException {
    String json = " [1.50, 1e3, 123456789012345678901234567890, \"\\u00e9é\"]\n";

    assertThat(curl("/v1/machines/écho/commands", json))
        .containsIgnoringCase("Content-Type: application/json")
        .endsWith("\r\n\r\n" + json);
    assertThat(curl("/v1/machines/%C3%A9cho/queries", "<html>"))
        .containsIgnoringCase("Content-Type: application/octet-stream")
        .contains("X-Content-Type-Options: nosniff")
        .endsWith("\r\n\r\n<html>");
    assertThat(post("/v1/machines/%C3%A9cho/commands", "x".repeat(32 << 10)).body())
        .hasSize(32 << 10);
  }

  @Test
  void aCommandWithAnIdempotencyKeyCountsOnceAloneAndInABatch() {
    String key =
        new JsonObject(post("/v1/leases", "{\"ttlSeconds\":60}").body()).getString("id") + "-1";

    HttpResponse<String> first = post("/v1/machines/tally/commands", "3", "Idempotency-Key", key);
    HttpResponse<String> again = post("/v1/machines/tally/commands", "3", "Idempotency-Key", key);

    assertThat(List.of(first.body(), again.body())).containsExactly("3", "3");
    assertThat(again.headers().firstValue("Balsa-Revision"))
        .isEqualTo(first.headers().firstValue("Balsa-Revision"));
    assertThat(
            batch("{'op':'command','machine':'tally','command':3,'idempotencyKey':'" + key + "'}"))
        .containsExactly("{'call':0,'result':{'result':3}}");
    assertThat(post("/v1/machines/tally/queries", "0").body()).isEqualTo("3");
    assertThat(post("/v1/machines/tally/queries", "0", "Idempotency-Key", key).statusCode())
        .isEqualTo(400);
    assertThat(Http.send("PUT", member.url() + "/v1/kv/k", "v", "Idempotency-Key", key).body())
        .contains("idempotency-key-reused");
  }

  @Test
  void aBatchTakesJsonValuesWithAllTheirDigitsOrBase64() {
    assertThat(
            batch(
                "{'op':'command','machine':'écho','command':{'a':[1.50,0.1234567890123456789,null]}}",
                "{'op':'query','machine':'écho','queryBase64':'IDE='}",
                "{'op':'command','machine':'none','command':1}"))
        .satisfiesExactly(
            line ->
                assertThat(line).endsWith("{'result':{'a':[1.50,0.1234567890123456789,null]}}}"),
            line -> assertThat(line).endsWith("{'resultBase64':'IDE='}}"),
            line -> assertThat(line).contains("machine-not-found"));
    assertThat(Http.get(member.port(), "/metrics").body())
        .containsPattern("route=\"/v1/machines/\\{machine}/commands\",status=\"404\"");
  }

  @Test
  void listsTheMachines() {
    post("/v1/machines/tally/queries", "0"); // Waits until it is active.

    assertThat(Http.get(member.port(), "/v1/machines").body())
        .contains(
            "{\"name\":\"tally\",\"version\":1,\"installed\":[1],\"waitingFor\":[],\"commands\":");
  }

  @Test
  void countsRetriesAndDropsParkedTimers() {
    String path = "/v1/machines/alarms/";
    post(path + "commands", "\"a/b c\"");
    post(path + "commands", "\"other\"");
    until("both are parked", () -> metrics().contains("timers_parked{machine=\"alarms\"} 2.0"));
    assertThat(metrics())
        .contains(
            "\nbalsa_machine_commands_total{machine=\"alarms\"} 4.0\n",
            "\nbalsa_machine_refusals_total{machine=\"alarms\"} 2.0\n",
            "\nbalsa_machine_timers_due{machine=\"alarms\"} 0.0\n",
            "\nbalsa_machine_threads_stuck{machine=\"alarms\"} 0.0\n")
        .containsPattern("\nbalsa_machine_run_seconds_total\\{machine=\"alarms\"} (?!0.0\n)");
    post(path + "commands", "\"repair\"");

    String drop = member.url() + path + "parked?timer=other";
    assertThat(Http.send("DELETE", drop, "").body()).matches("\\{\"revision\":\\d+}");
    assertThat(Http.send("DELETE", drop, "").body()).contains("key-not-found");
    assertThat(post(path + "parked/retry?timer=a/b%20c", "").statusCode()).isEqualTo(200);

    until("it rings", () -> post(path + "queries", "\"\"").body().equals("\"[rung/a/b c]\""));
    assertThat(metrics()).contains("timers_parked{machine=\"alarms\"} 0.0");
  }

  private static String metrics() {
    return Http.get(member.port(), "/metrics").body();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          nothing/commands     | 1           | 404 | the cluster has no machine nothing
          stock/commands       | not json    | 422 | Unrecognized token 'not'
          stock/commands       | {"Sell":{}} | 422 | found 'Sell', expected an object with one of [
          stock/queries        | ``          | 422 | JSON: empty
          a%20b/commands       | 1           | 400 | machine: found 'a b', expected 1 to 128 characters
          a%2Fb/queries        | 1           | 400 | machine: found 'a/b'
          %FF/commands         | 1           | 400 | machine: not UTF-8
          tally/commands?sum=1 | 1           | 400 | unknown parameter 'sum'
          tally/parked/retry   | ``          | 400 | timer: missing
          tally/parked/retry?timer=  | ``    | 400 | timer: 0 bytes
          tally/parked/retry?timer=t | ``    | 404 | no timer t is parked
          tally                | 1           | 405 | expected one of DELETE
          """)
  void refusesBadInputWithTheReason(String path, String body, int status, String detail)
      throws IOException {
    assertThat(curl("/v1/machines/" + path, body))
        .startsWith("HTTP/1.1 " + status)
        .contains(detail, "\"outcome\":\"refused\"");
  }
}
