package io.balsa.api.http;

import static io.balsa.api.http.KeyResourceTest.assertProblem;
import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchTest {
  private static final String GET = "{'op':'get','key':'a'}";

  @TempVertx private static Vertx vertx;
  private ApiServer server;

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void eachCallHasItsOwnOutcomeAndIsCountedUnderItsRoute() {
    server = ApiServer.start(vertx, options -> options.withRequestLimits(10, 10, 1 << 20));

    List<JsonObject> answers =
        batch(
            "{'op':'put','key':'a','valueBase64':'/w=='}",
            "{'op':'put','key':'b','value':'v','ifModRevision':9}",
            " \r",
            "not json",
            "{'op':'range'}",
            "{'op':'put','key':'c','value':'more than ten'}",
            "{'op':'get','key':'missing','idempotencyKey':'7f-1'}",
            "{'op':'get','key':'missing'}\r",
            "{'op':'txn','then':[{'put':{'key':'d','value':'v'}}]}");

    assertThat(answers.stream().map(BatchTest::outcome))
        .containsExactly(
            "{\"revision\":2,\"version\":1}",
            "412",
            "400",
            "400",
            "413",
            "400",
            "{\"found\":false}",
            "{\"revision\":3,\"succeeded\":true,\"results\":[{\"put\":{\"revision\":3}}]}");
    assertThat(server.client().send("GET", "/metrics").text())
        .contains(
            "count{method=\"PUT\",route=\"/v1/kv/{key}\",status=\"200\"} 1",
            "count{method=\"PUT\",route=\"/v1/kv/{key}\",status=\"412\"} 1",
            "count{method=\"GET\",route=\"/v1/kv/{key}\",status=\"404\"} 1",
            "count{method=\"POST\",route=\"/v1/txn\",status=\"200\"} 1",
            "count{method=\"POST\",route=\"/v1/batch\",status=\"200\"} 1");
  }

  @Test
  void anIdempotencyKeyNamesTheSameWriteInABatchAndAlone() {
    server = ApiServer.start(vertx);
    RawHttp client = server.client();
    String lease =
        client.send("POST", "/v1/leases", body("{'ttlSeconds':60}")).json().getString("id");
    client.send("PUT", "/v1/kv/a", body("v"), "Idempotency-Key: " + lease + "-1");
    client.send(
        "POST",
        "/v1/txn",
        body("{'then':[{'put':{'key':'b','value':'v'}},{'get':{'key':'a'}}]}"),
        "Idempotency-Key: " + lease + "-2");

    List<JsonObject> answers =
        batch(
            "{'op':'put','key':'a','value':'v','idempotencyKey':'" + lease + "-1'}",
            "{'op':'txn','then':[{'delete':{'key':'b'}}],'idempotencyKey':'" + lease + "-2'}");

    assertThat(answers.stream().map(BatchTest::outcome))
        .containsExactly("{\"revision\":2,\"version\":1}", "422");
  }

  @Test
  void sendsBackWhatMayHaveALongAnswerAndWritesNothingOfIt() {
    server = ApiServer.start(vertx);
    server.client().send("PUT", "/v1/kv/a", new byte[(32 << 10) + 1]);

    List<JsonObject> answers =
        batch(
            GET,
            "{'op':'txn','then':[{'put':{'key':'b','value':'v'}}],"
                + "'else':[{'txn':{'then':[{'get':{'key':'a'}}]}}]}");

    assertThat(answers.stream().map(BatchTest::outcome)).containsExactly("alone", "alone");
    assertThat(server.client().send("GET", "/v1/kv/b").status()).isEqualTo(404);
  }

  @Test
  void aResponseHoldsAMebibyteOfValuesAtMost() {
    server = ApiServer.start(vertx);
    server.client().send("PUT", "/v1/kv/a", body("v".repeat(32_000)));

    List<JsonObject> answers = batch(Collections.nCopies(128, GET).toArray(String[]::new));

    assertThat(answers).filteredOn(answer -> answer.containsKey("result")).hasSize(32);
    assertThat(answers).filteredOn(answer -> answer.containsKey("alone")).hasSize(96);
  }

  @Test
  void unreadAnswersCountAgainstTheBudgetUntilTheirClientIsGone() {
    server =
        ApiServer.start(vertx, options -> options.within(64 << 20, 256 << 10, 1 << 20, 1 << 30, 1));
    server.client().send("PUT", "/v1/kv/a", body("v".repeat(20_000)));
    byte[] request = body((GET + "\n").repeat(6));

    try (RawHttp stalled = new RawHttp("127.0.0.1", server.port, 4 << 10)) {
      until(
          () -> {
            for (int i = 0; i < 10; i++) { // At last more answers than the sockets take.
              stalled.write("POST", "/v1/batch", request);
            }
            return batch(GET, GET, GET, GET, GET, GET).get(5).containsKey("alone");
          });
    }

    until(() -> batch(GET, GET, GET, GET, GET, GET).get(5).containsKey("result"));
  }

  @Test
  void eachCallIsAdmittedAsARequestOfItsConnection() {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(8, 10, 1 << 16));

    for (int round = 0; round < 2; round++) { // The first has returned its places.
      assertThat(batch(GET, GET, GET, GET, GET).stream().map(BatchTest::outcome))
          .containsExactly(
              "{\"found\":false}", "{\"found\":false}", "{\"found\":false}", "429", "429");
    }

    assertThat(server.replica.clients.subList(0, 3)).containsOnly(server.replica.clients.get(0));
    assertThat(server.replica.clients.get(3)).isNotEqualTo(server.replica.clients.get(0));
  }

  @Test
  void refusesAsAWholeBeforeAnyCallIsDone() {
    server = ApiServer.start(vertx);
    String put = "{'op':'put','key':'a','value':'v'}\n";

    assertProblem(post(put.repeat(129)), 413, "body: a batch may have at most 128 calls");
    assertProblem(
        post(put + " ".repeat(256 << 10)),
        413,
        "body: a batch may have at most 262144 bytes, but has " + ((256 << 10) + put.length()));
    assertThat(post(put, "Origin: http://elsewhere.example").status()).isEqualTo(403);
    assertThat(post(put, "Idempotency-Key: 7f-1").status()).isEqualTo(400);
    assertThat(server.replica.requests).isEmpty();
  }

  @Test
  void saysWhetherItLeadsToAWriteAndToAnEmptyBatch() {
    server = ApiServer.start(vertx);

    assertThat(post("").header("balsa-leader")).isEqualTo("true");
    assertThat(post("{'op':'delete','key':'a'}").header("balsa-leader")).isEqualTo("true");
    assertThat(server.client().send("DELETE", "/v1/kv/a").header("balsa-leader")).isEqualTo("true");
    assertThat(post(GET).header("balsa-leader")).isNull();
  }

  private RawHttp.Answer post(String text, String... headers) {
    try (RawHttp client = new RawHttp(server.port)) {
      return client.send("POST", "/v1/batch", body(text), headers);
    }
  }

  /** The answers in the order of the calls. */
  private List<JsonObject> batch(String... calls) {
    RawHttp.Answer answer = post(String.join("\n", calls));
    assertThat(answer.header("content-type")).isEqualTo("application/x-ndjson");
    return answer
        .text()
        .lines()
        .map(JsonObject::new)
        .sorted(Comparator.comparing(line -> line.getInteger("call")))
        .toList();
  }

  private static String outcome(JsonObject answer) {
    if (answer.containsKey("problem")) {
      return answer.getJsonObject("problem").getInteger("status").toString();
    }
    return answer.containsKey("alone") ? "alone" : answer.getJsonObject("result").encode();
  }

  private static byte[] body(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }
}
