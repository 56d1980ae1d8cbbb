package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Http2Frames.headers;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.kit.Ports;
import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pages and transactions of 8 MB, at a real member that has less than 2 MB for one answer. */
@Timeout(120)
class LongPagesTest {
  private static final int KEYS = 80; // At revisions 2 to 81.
  private static final String VALUE = "x".repeat(100_000);
  private static final String LARGE = "y".repeat(1_400_000);
  private static final long TIMEOUT_MILLIS = 30_000; // For 32 MB at once, on a busy machine.

  @TempVertx private static Vertx vertx;
  private static Balsa member;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path directory) {
    port = Ports.free();
    member =
        await(
            Balsa.start(
                vertx,
                TestMember.options(directory)
                    .setName("n1")
                    .setRequestTimeoutMillis(TIMEOUT_MILLIS)
                    .setMemoryBudgetBytes(32L << 20)
                    .setListenClientUrls(List.of("http://127.0.0.1:" + port))));
    for (int i = 0; i < KEYS; i++) {
      await(member.client().put("a" + (100 + i), Buffer.buffer(VALUE)));
    }
    await(member.client().put("large", Buffer.buffer(LARGE)));
  }

  @AfterAll
  static void stop() {
    await(member.stop());
  }

  private static String items(int from, int to) {
    String item =
        "{\"key\":\"a%d\",\"value\":\"%s\",\"createRevision\":%d,\"modRevision\":%3$d,\"version\":1}";
    return IntStream.range(from, to)
        .mapToObj(i -> item.formatted(100 + i, VALUE, i + 2))
        .collect(Collectors.joining(",", "\"items\":[", "]"));
  }

  private static void assertBody(RawHttp.Answer answer, String expected) {
    assertThat(answer.status()).as(answer::text).isEqualTo(200);
    assertThat(answer.text().replace(VALUE, "V")).isEqualTo(expected.replace(VALUE, "V"));
  }

  @Test
  void pagesComeWholeAndLeadToEachOther() {
    try (RawHttp client = new RawHttp(port)) {
      RawHttp.Answer first = client.send("GET", "/v1/kv?prefix=a&limit=50&revision=81");
      String next = new JsonObject(first.text()).getString("next");

      assertBody(
          first, "{\"revision\":81,\"count\":80," + items(0, 50) + ",\"next\":\"" + next + "\"}");
      assertThat(first.header("content-type")).isEqualTo("application/json");
      assertThat(first.header("transfer-encoding")).isEqualTo("chunked");
      assertThat(client.send("HEAD", "/v1/kv?prefix=a").status()).isEqualTo(200);
      assertBody(
          client.send("GET", "/v1/kv?prefix=a&after=" + next),
          "{\"revision\":81,\"count\":80," + items(50, 80) + "}");
    }
  }

  @Test
  void aWriteAnswersWithAllItsRanges() {
    String txn =
        """
        {"then":[{"get":{"key":"none"}},{"put":{"key":"mark","value":""}},{"get":{"prefix":"a"}},
          {"txn":{"then":[{"delete":{"key":"none"}},{"get":{"prefix":"a","limit":3}}]}},
          {"get":{"key":"none"}}]}""";
    try (RawHttp client = new RawHttp(port)) {
      RawHttp.Answer answer = client.send("POST", "/v1/txn", txn.getBytes(StandardCharsets.UTF_8));

      assertBody(
          answer,
          """
          {"revision":%s,"succeeded":true,"results":[{"get":{"count":0,"items":[]}},\
          {"put":{"revision":%1$s}},{"get":{"count":80,%s}},{"txn":{"succeeded":true,"results":[\
          {"delete":{"deleted":0}},{"get":{"count":80,%s}}]}},{"get":{"count":0,"items":[]}}]}"""
              .formatted(
                  client.send("GET", "/v1/kv/mark").header("balsa-create-revision"),
                  items(0, 80),
                  items(0, 3)));
    }
  }

  @Test
  void longValuesWaitForRoomInsteadOfBeingRefused() throws Exception {
    String[] get = headers("GET", "/v1/kv/large", "text/plain");
    try (RawHttp reader = new RawHttp(port)) {
      try (RawHttp2 stalled = new RawHttp2(port)) { // Its window takes 64 KiB.
        stalled.request(1, get);
        stalled.next(1);
        for (int stream = 3; stream < 20; stream += 2) {
          stalled.request(stream, get);
        }
        stalled.flush();
        reader.write("GET", "/v1/kv/large", null);
        await(member.client().get("large")); // Lets the member see these first.
      }
      RawHttp.Answer answer = reader.read(false);

      assertBody(answer, LARGE);
      assertThat(answer.header("content-length")).isEqualTo("1400000");
      assertThat(answer.header("content-type")).isEqualTo("application/octet-stream");
      assertThat(answer.header("balsa-create-revision")).isEqualTo("82");
    }
  }

  @Test
  void theEmbeddedClientAndTheEventBusGetThemInOnePiece() {
    BalsaClient overBus = BalsaClient.onEventBus(vertx, TIMEOUT_MILLIS);
    for (BalsaClient client : List.of(member.client(), overBus)) {
      List<Future<RangeResult>> pages =
          Stream.generate(() -> client.range(new RangeOptions().setPrefix(Buffer.buffer("a"))))
              .limit(3)
              .toList();
      TxnResult written =
          await(
              client.txn(
                  new Txn()
                      .then(Operation.get("large"))
                      .then(Operation.put("written", ""))
                      .then(Operation.getPrefix("a", 70))));

      for (Future<RangeResult> page : pages) {
        assertThat(await(page).items())
            .hasSize(KEYS)
            .allMatch(item -> item.value().toString().equals(VALUE));
      }
      assertThat(written.results().get(0).items().get(0).value().length()).isEqualTo(1_400_000);
      assertThat(written.results().get(2).items()).hasSize(70);
    }
    await(overBus.close());
  }
}
