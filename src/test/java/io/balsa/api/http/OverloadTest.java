package io.balsa.api.http;

import static io.balsa.api.http.KeyResourceTest.assertProblem;
import static io.balsa.kit.Await.until;
import static io.balsa.kit.Http2Frames.headers;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class OverloadTest {
  @TempVertx private static Vertx vertx;
  private ApiServer server;

  @AfterEach
  void stop() {

    server.close();
  }

  @Test
  void refusesRequestsBeyondItsLimitAtOnce() {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(3, 10, 1 << 16));
    server.replica.silent = true;
    for (int i = 0; i < 3; i++) {
      server.client().write("GET", "/v1/kv/a", null);
    }
    until(() -> server.replica.requests.size() == 3);

    RawHttp other = server.client();
    RawHttp.Answer refused = other.send("GET", "/v1/kv/a");

    assertProblem(refused, 429, "3 requests are in flight, the limit is 3");
    assertThat(refused.header("retry-after")).isEqualTo("1");
    assertThat(other.send("GET", "/version").status()).isEqualTo(200);
  }

  @Test
  void aClientThatIsRefusedLeavesPlacesForOthers() throws IOException {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(8, 10, 1 << 16));
    server.replica.silent = true;
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      for (int stream = 1; stream <= 9; stream += 2) {
        busy.request(stream, headers("GET", "/v1/kv/a", "text/plain"));
      }
      busy.next(9);
      assertThat(busy.next(9).text())
          .contains("too-many-requests", "4 requests of this client are in flight");

      server.client().write("GET", "/v1/kv/a", null);
      until(() -> server.replica.requests.size() == 5);
    }
  }

  /**
   * In each round a request that needs no place follows the refused ones, and may overtake them.
   */
  @ParameterizedTest
  @CsvSource({
    "/v1/txn, application/json",
    "/v3/kv/put, application/json",
    "/etcdserverpb.KV/Put, application/grpc"
  })
  void thousandsOfRefusalsAreSlowedDownAndAllArrive(String path, String type) throws IOException {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(1, 10, 1 << 16));
    server.replica.silent = true;
    server.client().write("GET", "/v1/kv/a", null);
    until(() -> server.replica.requests.size() == 1);
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      busy.widen(0, 1 << 30);
      int stream = 1;
      int overtaken = 0;
      for (int round = 0; round < 100 && overtaken == 0; round++) {
        for (int i = 0; i < 500; i++, stream += 2) {
          busy.request(stream, headers("POST", path, type));
        }
        busy.request(stream, headers("GET", "/version", "text/plain"));
        List<Integer> answered = new ArrayList<>();
        while (answered.size() <= 500) {
          answered.add(busy.next(frame -> frame.type() == RawHttp2.HEADERS).stream());
        }
        overtaken = 500 - answered.indexOf(stream);
        stream += 2;
      }

      assertThat(overtaken).isPositive();
      assertThat(stream / 2).as("requests until then").isGreaterThan(1_000);
      assertThat(server.replica.requests).hasSize(1);
    }
  }

  @Test
  void aConnectionWithManyOpenCallsIsReadInSmallParts() throws IOException {
    server = ApiServer.start(vertx);
    server.replica.silent = true;
    String[] head = headers("GET", "/v1/kv/" + "a".repeat(100), "text/plain");
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      for (int sent = 1; sent <= 2_000; sent++) {
        busy.request(2 * sent - 1, head);
        if (sent == 100) {
          busy.flush();
          until(() -> server.replica.requests.size() == 100);
        }
      }
      busy.flush();
      until(() -> server.replica.requests.size() == 2_000);
    }

    assertThat(server.replica.largestBatch).isLessThanOrEqualTo(100); // Each has 190 bytes.
  }

  @Test
  void connectionsAreClientsThatTakeTurns() {
    server = ApiServer.start(vertx);
    byte[] put = "{\"key\":\"YQ==\"}".getBytes(StandardCharsets.UTF_8);
    RawHttp one = server.client();
    RawHttp other = server.client();

    one.send("PUT", "/v1/kv/a", new byte[1]);
    other.send("PUT", "/v1/kv/a", new byte[1]);
    other.send("POST", "/v3/kv/put", put);
    one.send("POST", "/v3/kv/put", put);

    List<Long> clients = server.replica.clients;
    assertThat(clients)
        .containsExactly(clients.get(0), clients.get(1), clients.get(1), clients.get(0));
    assertThat(clients.get(0)).isNotEqualTo(clients.get(1));
  }

  @Test
  void takesRequestsAgainWhenOthersAreDone() {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(1, 10, 1 << 16));
    RawHttp client = server.client();

    // Each kind of end must give back what was taken.
    for (int i = 0; i < 3; i++) {
      assertThat(client.send("PUT", "/v1/kv/a", new byte[] {1}).status()).isEqualTo(200);
      assertThat(client.send("GET", "/v1/kv/a").status()).isEqualTo(200);
      assertThat(client.send("GET", "/v1/kv/a?x=1").status()).isEqualTo(400);
      assertThat(client.send("PUT", "/v1/kv/a", new byte[2 << 20]).status()).isEqualTo(413);
      assertThat(client.send("GET", "/v1/kv?prefix=").status()).isEqualTo(200);
      assertThat(client.send("POST", "/v1/txn", new byte[] {'{'}).status()).isEqualTo(400);
      RawHttp leaver = server.client();
      leaver.write("PUT", "/v1/kv/a", null, "Content-Length: 10", "Expect: 100-continue");
      assertThat(leaver.read(false).status()).as("it has come").isEqualTo(100);
      assertThat(client.send("GET", "/v1/kv/a").status()).isEqualTo(429);
      leaver.close();
      until(() -> client.send("GET", "/v1/kv/a").status() == 200);
    }
  }

  @Test
  void refusesBodiesBeyondWhatItHolds() {
    server =
        ApiServer.start(
            vertx,
            options ->
                options.withRequestLimits(1_000, 128, 7_000).within(11_076, 0, 0, 1 << 30, 1));
    server.replica.silent = true;
    server.client().write("PUT", "/v1/kv/a", new byte[1_000]);
    until(() -> server.replica.requests.size() == 1);

    assertProblem( // Each call counts as 4,096 bytes.
        server.client().send("PUT", "/v1/kv/b", new byte[501]),
        429,
        "requests take 9192 bytes, the limit for all clients is 9692, wanted 501;"
            + " try again later, or raise the member's memory budget");
    server.client().write("PUT", "/v1/kv/c", new byte[500]);

    until(() -> server.replica.requests.size() == 2);
  }

  @Test
  void slowClientsDoNotKeepOutThoseWhoAreDoneAtOnce() {
    server =
        ApiServer.start(
            vertx,
            options ->
                options.withRequestLimits(20_000, 128, 7_000).within(80_000, 0, 0, 1 << 30, 1));
    RawHttp slow = server.client();
    slow.write("PUT", "/v1/kv/a", null, "Content-Length: 20000");
    slow.write(new byte[19_999]);
    server.client().write("PUT", "/v1/kv/a", null, "Content-Length: 10000", "Expect: 100-continue");

    RawHttp chunked = server.client();
    until(() -> putChunked(chunked, 15_000).status() == 429);
    assertThat(putChunked(chunked, 15_000).text())
        .contains("slow clients take", "the limit for all clients is 40000, wanted");
    assertThat(server.client().send("PUT", "/v1/kv/b", new byte[1_000]).status()).isEqualTo(200);
    assertThat(putChunked(chunked, 4_000).status()).isEqualTo(200);

    slow.write(new byte[1]);

    assertThat(slow.read(false).status()).isEqualTo(200);
    assertThat(putChunked(chunked, 15_000).status()).isEqualTo(200);
  }

  private static RawHttp.Answer putChunked(RawHttp client, int size) {
    client.write("PUT", "/v1/kv/a", null, "Transfer-Encoding: chunked");
    String chunk = Integer.toHexString(size) + "\r\n" + "x".repeat(size) + "\r\n0\r\n\r\n";
    client.write(chunk.getBytes(StandardCharsets.US_ASCII));
    return client.read(false);
  }

  @Test
  void aReplyThatComesTooLateForItsClientIsDropped() {
    server = ApiServer.start(vertx, options -> options.withFlightLimits(1, 10, 1 << 16));
    server.replica.override = request -> new Reply.Refused(Refusal.NO_LEADER, false, "none");
    for (int i = 0; i < 20; i++) {
      RawHttp leaver = server.client();
      leaver.write("GET", "/v1/kv/a", null);
      leaver.close();
    }

    RawHttp client = server.client();
    until(() -> client.send("GET", "/v1/kv/a").status() == 503);
  }

  @Test
  void aClientThatSendsWithoutReadingIsServedNoFasterThanItReads() throws Exception {
    server = ApiServer.start(vertx);
    try (RawHttp setter = server.client()) {
      setter.send("PUT", "/v1/kv/short", new byte[4_000]);
      setter.send("PUT", "/v1/kv/long", new byte[200_000]);
    }
    // 40 and 100 MB of answers: more than all socket buffers.
    assertThat(servedWithoutReading("short", 10_000)).isLessThan(10_000);
    assertThat(servedWithoutReading("long", 500)).isLessThan(500);
  }

  /** How many of so many gets are served before the first answer is read; then reads them all. */
  private int servedWithoutReading(String key, int gets) throws Exception {
    server.replica.requests.clear();
    RawHttp greedy = server.client();
    Thread sender =
        new Thread(
            () -> {
              byte[] hundred =
                  ("GET /v1/kv/" + key + " HTTP/1.1\r\nHost: x\r\n\r\n")
                      .repeat(100)
                      .getBytes(StandardCharsets.US_ASCII);
              for (int i = 0; i < gets / 100; i++) {
                greedy.write(hundred);
              }
            });
    sender.start();
    int[] served = {0};
    long[] since = {0};
    until(
        () -> {
          int now = server.replica.requests.size();
          if (now != served[0]) {
            served[0] = now;
            since[0] = System.nanoTime();
          }
          return now > 0 && System.nanoTime() - since[0] > 500_000_000L;
        });
    for (int i = 0; i < gets; i++) {
      assertThat(greedy.read(false).status()).isEqualTo(200);
    }
    sender.join();
    return served[0];
  }

  @Test
  void aWriteThatIsDoneIsNotRefusedForTheLengthOfItsAnswer() {
    server =
        ApiServer.start(
            vertx,
            options ->
                options
                    .withRequestLimits(20_000, 128, 7_000)
                    .within(1 << 20, 20_000, 0, 1 << 30, 1));
    RawHttp client = server.client();
    client.send("PUT", "/v1/kv/long", new byte[20_000]); // 120,000 as JSON.
    String half = "x".repeat(10_000);
    client.send("PUT", "/v1/kv/half", half.getBytes(StandardCharsets.UTF_8));
    String gets =
        "{\"get\":{\"key\":\"half\"}},{\"get\":{\"key\":\"half\"}},{\"get\":{\"key\":\"half\"}}";
    String put = "{\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\"}},";

    RawHttp.Answer bounded =
        client.send("POST", "/v1/txn", (put + gets + "]}").getBytes(StandardCharsets.UTF_8));
    RawHttp.Answer inParts =
        client.send(
            "POST",
            "/v1/txn",
            (put + "{\"get\":{\"key\":\"long\"}}]}").getBytes(StandardCharsets.UTF_8));

    assertThat(bounded.status()).isEqualTo(200);
    assertThat(bounded.body()).hasSizeGreaterThan(20_000);
    assertThat(inParts.status()).isEqualTo(200);
    assertThat(inParts.body()).hasSizeGreaterThan(100_000);
  }
}
