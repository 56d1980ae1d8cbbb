package io.balsa.cluster.limits;

import static io.balsa.kit.Await.until;
import static io.balsa.kit.Http2Frames.headers;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Alarms;
import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Parallel;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.kit.Http2Frames;
import io.balsa.kit.RawHttp;
import io.balsa.kit.Seed;
import io.balsa.kit.TimeLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A member with a heap of 256 MiB under attack: whatever strangers do to its ports, a client that
 * behaves is served meanwhile, memory stays bounded, and the log stays short and without traces.
 */
@Tag("extended")
class HostileClientsTest {
  private static final int VALUE_BYTES_MAX = 1_572_864;
  private static final long RESIDENT_MIB_MAX = 700; // A heap of 256 MiB, buffers, code, stacks.
  // The attackers have the two cores too.
  private static final long WORST_MILLIS_MAX = TimeLimits.of(6_000, 15_000);
  private static final int LOG_LINES_MAX = 50;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration SPAN = Duration.ofSeconds(2);

  @RegisterExtension static final Servers servers = new Servers();

  private static ServerProcess server;
  private static ClientPort client;
  private static int clientPort;
  private final Random random = Seed.random(HostileClientsTest.class);
  private GoodClient good;
  private long logLinesBefore;

  @BeforeAll
  static void start() {
    server = servers.cluster(1, List.of("-Xmx256m")).members().get(0);
    client = server.endpoint();
    clientPort = client.base().getPort();
    byte[] value = new byte[VALUE_BYTES_MAX];
    for (int i = 0; i < 3; i++) {
      assertThat(client.send("PUT", "/v1/kv/long" + i, value).status()).isEqualTo(200);
    }
  }

  @BeforeEach
  void begin() {
    logLinesBefore = logLines();
    good = GoodClient.start(client, "good");
    awaitServed(20);
  }

  @AfterEach
  void judge(TestInfo test) {
    awaitServed(20);
    List<String> failures = good.stop();
    long logLines = logLines() - logLinesBefore;
    System.out.printf(
        "%s: %d good requests, worst %d ms, %d failed; resident %d MiB, at most %d MiB;"
            + " %d log lines%n",
        test.getDisplayName(),
        good.requests(),
        good.worstMillis(),
        failures.size(),
        server.residentMib("VmRSS"),
        server.residentMib("VmHWM"),
        logLines);
    assertThat(failures).isEmpty();
    assertThat(server.isRunning()).isTrue();
    // An event loop may have much to do: how long that takes the good client tells.
    assertThat(server.alarms().stream().filter(line -> !Alarms.isBlockedLoop(line))).isEmpty();
    assertThat(server.logText()).doesNotContain("OutOfMemoryError");
    assertThat(logLines).isLessThanOrEqualTo(LOG_LINES_MAX);
    assertThat(server.residentMib("VmHWM")).isLessThan(RESIDENT_MIB_MAX);
    assertThat(good.worstMillis()).isLessThan(WORST_MILLIS_MAX);
  }

  // ---- What is no request

  @Test
  void randomBytesToEachPort() throws IOException {
    for (String port : List.of(client.base().toString(), server.peerUrl())) {
      try (Crowd crowd = Crowd.open(port, 500)) {
        crowd.send(
            i -> {
              byte[] bytes = new byte[1 + random.nextInt(4_096)];
              random.nextBytes(bytes);
              return bytes;
            });
        crowd.send("\r\n\r\n");
        awaitServed(100);
        assertThat(crowd.answers()).noneMatch(answer -> answer.contains("Exception"));
      }
    }
  }

  @Test
  void tlsToACleartextPort() throws IOException {
    byte[] hello = new byte[512];
    random.nextBytes(hello);
    System.arraycopy(
        new byte[] {0x16, 3, 1, 1, (byte) 0xfb, 1, 0, 1, (byte) 0xf7, 3, 3}, 0, hello, 0, 11);
    for (String port : List.of(client.base().toString(), server.peerUrl())) {
      try (Crowd crowd = Crowd.open(port, 200)) {
        crowd.send(i -> hello);
        crowd.send("\r\n\r\n");
        until("all are told", () -> crowd.closed() == 200);
      }
    }
  }

  @Test
  void brokenHttp2() throws IOException {
    byte[] noise = new byte[1_000];
    random.nextBytes(noise);
    List<byte[]> broken =
        List.of(
            new Http2Frames().frame(random.nextInt(10), 0xff, 1, noise).toArray(),
            new Http2Frames().frame(Http2Frames.HEADERS, 5, 1, 0xffffff, noise).toArray(),
            new Http2Frames().frame(Http2Frames.HEADERS, 5, 1, noise).toArray(),
            new Http2Frames().frame(Http2Frames.HEADERS, 5, 2, new byte[0]).toArray(),
            new Http2Frames().frame(Http2Frames.DATA, 0, 7, noise).toArray(),
            new Http2Frames().frame(Http2Frames.SETTINGS, 0, 0, new byte[5]).toArray());
    for (String port : List.of(client.base().toString(), server.peerUrl())) {
      try (Crowd crowd = Crowd.open(port, 60)) {
        crowd.send(i -> broken.get(i % broken.size()));
        awaitServed(100);
        crowd.send("\r\n\r\n".repeat(10));
        until("all are closed", () -> crowd.closed() == 60);
      }
    }
  }

  /** Opened and reset at once; a block of headers without an end; pings and settings. */
  @Test
  void floodsOverHttp2() throws IOException {
    Http2Frames resets = new Http2Frames();
    for (int stream = 1; stream < 10_000; stream += 2) {
      resets.request(stream, headers("GET", "/v1/kv/long0", "text/plain"));
      resets.cancel(stream);
    }
    Http2Frames headers = new Http2Frames();
    headers.frame(
        Http2Frames.HEADERS, 0, 1, Http2Frames.block(headers("GET", "/v1/status", "text/plain")));
    byte[] field = Http2Frames.block("x", "y".repeat(1_000));
    for (int i = 0; i < 2_000; i++) {
      headers.frame(Http2Frames.CONTINUATION, 0, 1, field);
    }
    Http2Frames pings = new Http2Frames();
    for (int i = 0; i < 50_000; i++) {
      pings.frame(Http2Frames.PING, 0, 0, new byte[8]);
      pings.frame(Http2Frames.SETTINGS, 0, 0, new byte[0]);
    }
    for (String port : List.of(client.base().toString(), server.peerUrl())) {
      for (Http2Frames flood : List.of(resets, headers, pings)) {
        pour(port, flood.toArray());
      }
    }
    awaitServed(100);
  }

  @Test
  void grpcFramesOfHugeLength() throws IOException {
    for (byte[] prefix :
        new byte[][] {{0, -1, -1, -1, -1}, {0, 127, -1, -1, -1}, {1, 0, 0, 1, 0}}) {
      for (String method : List.of("Messages", "Snapshots", "Describe", "Enroll", "Enter")) {
        Http2Frames call = new Http2Frames();
        call.head(1, headers("POST", "/balsa.peer.v1.Peer/" + method, "application/grpc"));
        call.frame(Http2Frames.DATA, 0, 1, prefix);
        for (int i = 0; i < 60; i++) {
          call.frame(Http2Frames.DATA, 0, 1, new byte[1_000]);
        }
        try (Crowd crowd = Crowd.open(server.peerUrl(), 5)) {
          crowd.send(i -> call.toArray());
          until("all are told", () -> crowd.answers().size() == 5);
          assertThat(crowd.answers()).noneMatch(answer -> answer.contains("Exception"));
        }
      }
    }
  }

  // ---- Connections that do little

  @Test
  void idleConnections() throws IOException {
    idle(1_000);
  }

  /** None that never made a request lives for ever. */
  @Test
  @Tag("slow")
  void tenThousandIdleConnections() throws IOException {
    idle(10_000);
    try (Crowd crowd = Crowd.open(client.base().toString(), 1_000)) {
      until("all are closed", Duration.ofSeconds(90), () -> crowd.closed() == 1_000);
    }
  }

  private void idle(int connections) throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), connections)) {
      awaitServed(300);
      assertThat(crowd.closed()).isZero();
    }
  }

  @Test
  void slowHeaders() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 500)) {
      crowd.send("GET /v1/kv/good HTTP/1.1\r\nX-Slow: ");
      drip(crowd);
    }
  }

  @Test
  void slowBodies() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 500)) {
      crowd.send("PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1572864\r\n\r\n");
      drip(crowd);
    }
  }

  /** Of every size, so that not even a short value finds room beside them. */
  @Test
  void slowBodiesOfEverySize() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 600)) {
      crowd.send(
          i ->
              ("PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                      + (VALUE_BYTES_MAX >> i / 30)
                      + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      drip(crowd);
    }
  }

  @Test
  void slowJson() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 500)) {
      crowd.send("POST /v1/txn HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
      drip(crowd, "1\r\n{\r\n");
    }
  }

  /** Bodies that lack their last byte: all that a member takes of them it has to hold. */
  @Test
  void bodiesThatAreNeverComplete() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 200)) {
      crowd.send("PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1572864\r\n\r\n");
      byte[] part = new byte[VALUE_BYTES_MAX / 64];
      for (int i = 0; i < 63; i++) {
        crowd.send(each -> part);
        awaitServed(5);
      }
      awaitServed(300);
    }
  }

  @Test
  @Tag("slow")
  void answersThatNobodyReads() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 300)) {
      crowd.send("GET /v1/kv/long0 HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(20));
      awaitServed(200);
    }
  }

  // ---- Requests that are too large

  @Test
  void giantHeads() throws IOException {
    String line = "/v1/kv/" + "k".repeat(17_000);
    assertThat(RawHttp.once(clientPort, "GET", line, null).status()).isEqualTo(414);
    assertThat(
            RawHttp.once(clientPort, "GET", "/v1/kv/a", null, "X: " + "x".repeat(17_000)).status())
        .isEqualTo(431);
    assertThat(RawHttp.once(clientPort, "GET", "/v1/kv/" + "k".repeat(4_097), null).status())
        .isEqualTo(400);
    byte[] endless = new byte[20 << 20];
    Arrays.fill(endless, (byte) 'x');
    for (String begin :
        List.of("GET /v1/kv/", "GET /v1/kv/a HTTP/1.1\r\nX: ", "GET /v1/kv/a HTTP/1.1\r\n")) {
      pour(client.base().toString(), join(begin.getBytes(StandardCharsets.US_ASCII), endless));
    }
    pour(
        client.base().toString(),
        ("GET /v1/kv/a HTTP/1.1\r\n" + "a: b\r\n".repeat(200_000) + "\r\n")
            .getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void giantValues() {
    String chunk = "10000\r\n" + "x".repeat(65_536) + "\r\n";
    byte[] chunked =
        ("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                + chunk.repeat(600)
                + "0\r\n\r\n")
            .getBytes(StandardCharsets.ISO_8859_1);
    byte[] above = new byte[VALUE_BYTES_MAX + 1];
    byte[] far = new byte[60 << 20];
    Parallel.forEach(
        6,
        Collections.nCopies(6, "PUT"),
        put -> {
          refusedOrCutOff(() -> RawHttp.once(clientPort, put, "/v1/kv/a", above), 413, 429);
          refusedOrCutOff(() -> RawHttp.once(clientPort, put, "/v1/kv/a", far), 413, 429);
          refusedOrCutOff(() -> RawHttp.once(clientPort, chunked), 413, 429);
        });
    byte[] endless =
        "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\nfffffffffff\r\n"
            .getBytes(StandardCharsets.US_ASCII);
    refusedOrCutOff(() -> RawHttp.once(clientPort, endless), 400, 413);
  }

  @Test
  @Tag("slow")
  void giantDocuments() {
    int bytes = VALUE_BYTES_MAX / 3 * 4 + (500 << 10);
    List<String> documents =
        List.of(
            "{\"then\":[" + "{},".repeat(bytes / 3 - 10) + "{}]}",
            "{\"then\":[" + "[],".repeat(bytes / 3 - 10) + "[]]}",
            "{\"then\":[" + "0,".repeat(bytes / 2 - 10) + "0]}",
            "[".repeat(bytes),
            "{\"a\":".repeat(bytes / 5),
            fields(bytes),
            "{\"" + "n".repeat(bytes - 10) + "\":0}",
            "{\"then\":\"" + "\\u0041".repeat(bytes / 6 - 10) + "\"}",
            "{\"then\":" + "9".repeat(bytes - 20) + "}",
            "{\"then\":1e" + "9".repeat(bytes - 20) + "}",
            "{\"then\":[" + "{\"get\":{\"key\":\"a\"}},".repeat(bytes / 22) + "{}]}",
            "{\"then\":[" + "{\"txn\":{}},".repeat(bytes / 12) + "{}]}",
            "{\"compare\":["
                + "{\"key\":\"a\",\"target\":\"version\",\"op\":\"=\",\"value\":0},"
                    .repeat(bytes / 50)
                + "{}]}",
            " ".repeat(bytes));
    for (String document : documents) {
      byte[] body = document.getBytes(StandardCharsets.US_ASCII);
      Parallel.forEach(
          8,
          Collections.nCopies(8, body),
          each ->
              refusedOrCutOff(
                  () -> RawHttp.once(clientPort, "POST", "/v1/txn", each), 400, 413, 429));
    }
  }

  // ---- Requests that are many

  @Test
  @Tag("slow")
  void manyWatches() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 3_000);
        Crowd streams = Crowd.open(client.base().toString(), 2)) {
      crowd.send("GET /v1/watch?key=good HTTP/1.1\r\nHost: localhost\r\n\r\n");
      Http2Frames watches = new Http2Frames();
      for (int stream = 1; stream < 2 * 3_000; stream += 2) {
        watches.request(stream, headers("GET", "/v1/watch?key=none", "text/plain"));
      }
      streams.send(i -> watches.toArray());
      awaitServed(200);
      assertThat(crowd.closed()).isZero();
    }
  }

  /** Each put is sent to all of them, and none of them takes it. */
  @Test
  void watchesThatNobodyReads() throws IOException {
    try (Crowd crowd = Crowd.open(client.base().toString(), 100)) {
      crowd.send("GET /v1/watch?key=watched HTTP/1.1\r\nHost: localhost\r\n\r\n");
      byte[] value = new byte[100_000];
      for (int i = 0; i < 30; i++) {
        assertThat(client.send("PUT", "/v1/kv/watched", value).status()).isIn(200, 429);
        awaitServed(2);
      }
    }
  }

  @Test
  @Tag("slow")
  void manyLeases() {
    Parallel.forEach(
        8,
        IntStream.range(0, 2_000).boxed().toList(),
        i -> {
          Answer granted = client.post("/v1/leases", "{\"ttlSeconds\":" + (1 + i % 2) + "}");
          assertThat(granted.status()).isIn(200, 429);
        });
    assertThat(client.get("/v1/leases").status()).isEqualTo(200);
    until(
        "all have expired",
        Duration.ofSeconds(60),
        () -> client.get("/v1/leases").json().getJsonArray("leases").isEmpty());
  }

  // ---- Means

  /**
   * Without pauses, which this test's own JVM options show, and event loops that are busy, which
   * are told ten times a second.
   */
  private static long logLines() {
    return server
        .logText()
        .lines()
        .filter(line -> !line.contains(" GC(") && !Alarms.isBlockedLoop(line))
        .count();
  }

  /** The deadline is for each request: one put can cost the member thousands of writes. */
  private void awaitServed(int more) {
    long goal = good.requests() + more;
    while (good.requests() < goal) {
      long before = good.requests();
      until("a good client is served", () -> good.requests() > before);
    }
  }

  private void drip(Crowd crowd) {
    drip(crowd, "x");
  }

  /** Each sends a little again and again. */
  private void drip(Crowd crowd, String drop) {
    long deadline = System.nanoTime() + SPAN.toNanos();
    while (System.nanoTime() - deadline < 0) {
      crowd.send(drop);
      awaitServed(5);
    }
  }

  /** Sends all of it as fast as the server takes it, or until it closes the connection. */
  private void pour(String url, byte[] bytes) throws IOException {
    ClientPort port = ClientPort.ofPort(Integer.parseInt(url.substring(url.lastIndexOf(':') + 1)));
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress("127.0.0.1", port.base().getPort()));
      socket.setSoTimeout((int) LIMIT.toMillis());
      Thread reader = new Thread(() -> swallow(socket));
      reader.start();
      socket.getOutputStream().write(bytes);
    } catch (IOException closed) {
      // That is its answer.
    }
    awaitServed(5);
  }

  private static void swallow(Socket socket) {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException closed) {
      // No more to read.
    }
  }

  private static void refusedOrCutOff(Supplier<RawHttp.Answer> sending, Integer... statuses) {
    try {
      RawHttp.Answer answer = sending.get();
      assertThat(answer.status()).as(answer.toString()).isIn((Object[]) statuses);
      assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
      assertThat(answer.body()).hasSizeLessThan(1_000);
    } catch (UncheckedIOException cutOff) {
      // It sent on after it was refused.
    }
  }

  private static String fields(int bytes) {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; text.length() < bytes - 20; i++) {
      text.append('"').append(i).append("\":0,");
    }
    return text.append("\"z\":0}").toString();
  }

  private static byte[] join(byte[] first, byte[] second) {
    ByteArrayOutputStream both = new ByteArrayOutputStream();
    both.writeBytes(first);
    both.writeBytes(second);
    return both.toByteArray();
  }
}
