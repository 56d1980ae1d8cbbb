package io.balsa.port;

import static io.balsa.kit.Await.until;
import static io.balsa.kit.Http2Frames.headers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.http.ApiServer;
import io.balsa.kit.TempVertx;
import io.balsa.port.Uploads.Upload;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class BodyCreditTest {
  private static final int MEGABYTE = 1_000_000;
  private static final int MIB = 1 << 20;
  private static final int WINDOW = 65_535;
  private static final int CALL_BYTES = 4_096; // What a call reserves without its body.

  /** The ways to send a put. */
  enum Api {
    GRPC,
    GATEWAY,
    HTTP
  }

  @TempVertx private static Vertx vertx;
  private final List<Uploads> clients = new ArrayList<>();
  private ApiServer server;
  private PortMemory memory;

  @BeforeEach
  void start() {
    start(TimeUnit.HOURS.toMillis(10)); // Any link is fast, compared with this timeout.
  }

  // Requests may take 14 MiB, slow clients 7 MiB of that, and credit 3.5 MiB of that.
  private void start(long requestMillis) {
    server =
        ApiServer.start(
            vertx,
            defaults -> {
              ApiOptions options = defaults.within(16 * MIB, 16 * MIB, 16 * MIB, 16 * MIB, 1);
              memory = options.memory();
              return options.withTimeouts(requestMillis, requestMillis + 60_000);
            });
    // Load the APIs, because requests are paused until then.
    server.client().send("GET", "/v1/kv/a");
    server.client().send("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}".getBytes(UTF_8));
    server.replica.requests.clear();
  }

  @AfterEach
  void stop() throws IOException {
    for (Uploads client : clients) {
      client.close();
    }
    server.close();
  }

  @ParameterizedTest
  @EnumSource
  void aMegabyteArrivesInTwoRoundTripsWhateverPrecededIt(Api api) throws IOException {
    Uploads client = connect();

    for (int bytes : new int[] {MEGABYTE, 100_000, 140_000, 200_000, MEGABYTE, MEGABYTE}) {
      assertThat(put(client, api, bytes).finish()).as("%d bytes", bytes).isEqualTo(2);
      until("the put has ended", () -> reservedBytes() == 0);
    }

    assertThat(server.replica.requests).hasSize(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/txn", "/v3/kv/txn"})
  void aBodyOfUnknownLengthGetsCreditThatItsEndReturns(String path) throws IOException {
    server.replica.silent = true;
    byte[] body =
        padded(path.equals("/v1/txn") ? "{\"then\":[{\"get\":{\"key\":\"a\"}}]}" : "{}", 500_000);

    assertThat(connect().begin(headers("POST", path, "application/json"), body).finish())
        .isEqualTo(2);

    assertThat(reservedBytes()).isEqualTo(CALL_BYTES + 500_000);
  }

  @ParameterizedTest
  @EnumSource
  void creditIsReservedUntilItIsUsedOrTheCallIsCancelled(Api api) throws IOException {
    Upload put = put(connect(), api, MEGABYTE).send(40_000);
    assertThat(put.window()).isEqualTo(960_000);
    assertThat(reservedBytes()).isEqualTo(CALL_BYTES + MEGABYTE - WINDOW);

    put.send(500_000);
    assertThat(put.window()).isEqualTo(460_000);
    assertThat(reservedBytes()).isEqualTo(CALL_BYTES + MEGABYTE - WINDOW);

    put.cancel();
    until("all is released", () -> reservedBytes() == 0);
  }

  @Test
  void aClosedConnectionReturnsItsCredit() throws IOException {
    Uploads client = connect();
    assertThat(put(client, Api.GRPC, MEGABYTE).send(WINDOW).window()).isGreaterThan(WINDOW);

    client.close();

    until("all is released", () -> reservedBytes() == 0);
    assertThat(memory.slow.used).hasValue(0);
  }

  @ParameterizedTest
  @EnumSource
  void announcingALargeBodyEarnsNoCredit(Api api) throws IOException {
    Upload put = put(connect(), api, MEGABYTE).send(100);

    assertThat(put.window()).isEqualTo(WINDOW - 100);
    assertThat(reservedBytes()).isEqualTo(CALL_BYTES + 100);
  }

  @Test
  void aSlowBodyKeepsTheOrdinaryWindow() throws IOException {
    server.close();
    start(/* requestMillis= */ 7);
    Upload put = put(connect(), Api.GRPC, MEGABYTE).send(100);
    long begun = System.nanoTime();
    until("the body is slow", () -> System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(7));

    assertThat(put.send(40_000).window()).isLessThanOrEqualTo(WINDOW);
    assertThat(reservedBytes()).isEqualTo(CALL_BYTES + 40_100);
  }

  @Test
  void streamingCallsAndRefusedRequestsKeepTheOrdinaryWindow() throws IOException {
    Uploads client = connect();
    Upload watch = client.begin(grpc("/etcdserverpb.Watch/Watch"), grpcPut(MEGABYTE));
    Upload tooLarge = put(client, Api.HTTP, 2 * MEGABYTE);

    for (int i = 0; i < 5; i++) {
      assertThat(watch.send(WINDOW).window()).isLessThanOrEqualTo(WINDOW);
      assertThat(tooLarge.send(WINDOW).window()).isLessThanOrEqualTo(WINDOW);
    }
  }

  @Test
  void oneConnectionWithStalledBodiesLeavesCreditForOthers() throws IOException {
    Uploads stalled = connect();
    long credit = 0;
    for (int i = 0; i < 20; i++) {
      credit += Math.max(0, put(stalled, Api.GRPC, MEGABYTE).send(32_768).window() - WINDOW);
    }

    assertThat(credit).isEqualTo(MIB);
    assertThat(put(connect(), Api.GRPC, MEGABYTE).finish()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void manyStalledClientsStayWithinTheBudgetAndBlockNoOtherCall(Api api) throws IOException {
    List<Upload> stalled = new ArrayList<>();
    long credit = 0;
    for (int i = 0; i < 20; i++) {
      Upload put = put(connect(), api, MEGABYTE).send(32_768);
      credit += put.window() - WINDOW;
      stalled.add(put);
    }
    assertThat(credit).isBetween(3L * MIB, 7L * MIB / 2);
    assertThat(reservedBytes()).isEqualTo(20 * (CALL_BYTES + 32_768) + credit);

    put(connect(), Api.HTTP, 1_500_000).finish();
    until("the put has reached the replica", () -> server.replica.requests.size() == 1);

    for (Upload put : stalled.subList(0, 19)) {
      put.cancel();
    }
    assertThat(stalled.get(19).finish()).as("with the freed credit").isEqualTo(2);
  }

  private long reservedBytes() {
    return memory.reservedBytes().requests();
  }

  private Uploads connect() throws IOException {
    Uploads client = new Uploads(server.port);
    clients.add(client);
    return client;
  }

  /** Begins a put whose body has exactly the given length. */
  private static Upload put(Uploads client, Api api, int bytes) {
    return switch (api) {
      case GRPC -> client.begin(grpc("/etcdserverpb.KV/Put"), grpcPut(bytes));
      case GATEWAY ->
          client.begin(
              withLength("POST", "/v3/kv/put", bytes), padded("{\"key\":\"YQ==\"}", bytes));
      case HTTP -> client.begin(withLength("PUT", "/v1/kv/a", bytes), new byte[bytes]);
    };
  }

  private static String[] grpc(String method) {
    return headers("POST", method, "application/grpc");
  }

  private static String[] withLength(String method, String path, int bytes) {
    return Stream.concat(
            Arrays.stream(headers(method, path, "application/json")),
            Stream.of("content-length", Integer.toString(bytes)))
        .toArray(String[]::new);
  }

  private static byte[] padded(String json, int bytes) {
    return (json + " ".repeat(bytes - json.length())).getBytes(UTF_8);
  }

  /** Encodes a framed PutRequest for the key "a". The value's length takes three bytes. */
  private static byte[] grpcPut(int bytes) {
    int value = bytes - 12;
    return ByteBuffer.allocate(bytes)
        .put((byte) 0)
        .putInt(bytes - 5)
        .put(new byte[] {0x0a, 1, 'a', 0x12})
        .put(new byte[] {(byte) (value | 0x80), (byte) (value >> 7 | 0x80), (byte) (value >> 14)})
        .array();
  }
}
