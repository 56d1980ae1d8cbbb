package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static io.balsa.kit.Http2Frames.headers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.netty.OpenStreams;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One connection of HTTP/2 with thousands of calls at once. */
class BusyConnectionTest {
  private static final int CALLS = 1_000;
  private static final int SHARE = 100;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final String[] GET = headers("GET", "/v1/kv/a", "text/plain");
  private static final byte[] KEY_MESSAGE = {0x0a, 1, 'a'};

  @TempVertx private static Vertx vertx;
  private ApiServer server;

  @AfterEach
  void stop() {
    server.replica.speak();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesBeyondItsShareStayInTheSocketUntilOthersAreAnswered(boolean isGrpc)
      throws IOException {
    startWithShare(HOUR_MILLIS);
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      for (int i = 0; i < CALLS; i++) {
        if (isGrpc) {
          busy.call(2 * i + 1, "/etcdserverpb.KV/Put", KEY_MESSAGE);
          busy.end(2 * i + 1);
        } else {
          busy.request(2 * i + 1, headers("DELETE", "/v1/kv/a", "text/plain"));
        }
      }
      busy.flush();
      until(() -> server.replica.requests.size() >= SHARE);
      try (RawHttp other = server.client()) {
        for (int turn = 0; turn < 100; turn++) { // In each, the loop could read the busy one.
          assertThat(other.send("GET", "/version").status()).isEqualTo(200);
        }
      }
      assertThat(server.replica.requests).hasSizeLessThan(SHARE + 200); // And the rest of a read.

      server.replica.speak();

      busy.next(2 * CALLS - 1);
      assertThat(server.replica.requests).hasSize(CALLS);
    }
  }

  /** Writes without an answer after a short time, and reads at once. */
  @ParameterizedTest
  @CsvSource({"DELETE, 7000", "GET, " + HOUR_MILLIS})
  void isReadOnThoughNothingIsAnswered(String method, long requestMillis) throws IOException {
    startWithShare(requestMillis);
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      for (int i = 0; i < CALLS; i++) {
        busy.request(2 * i + 1, headers(method, "/v1/kv/a", "text/plain"));
      }
      busy.flush();

      until(() -> server.replica.requests.size() == CALLS);
    }
  }

  private void startWithShare(long requestMillis) {
    server =
        ApiServer.start(vertx, options -> options.withTimeouts(requestMillis, 2 * HOUR_MILLIS));
    server.replica.writeShare = SHARE;
    try (RawHttp first = server.client()) {
      first.send("GET", "/v1/kv/a");
    }
    server.replica.requests.clear();
    server.replica.silent = true;
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/none, application/json",
    "/v1/txn, application/json",
    "/v3/kv/put, application/json",
    "/etcdserverpb.KV/Put, application/grpc"
  })
  void refusedCallsWithoutABodyAreEndedBeyondABound(String path, String type) throws IOException {
    startWithRoomForTenUnfinished();
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      busy.widen(0, 1 << 30);
      for (int i = 0; i < CALLS; i++) {
        busy.head(2 * i + 1, headers("POST", path, type));
      }
      List<Integer> answered = new ArrayList<>();
      for (int ended = 0; ended < CALLS - 10; ) {
        RawHttp2.Frame frame = busy.next(any -> true);
        if (frame.type() == RawHttp2.HEADERS) {
          answered.add(frame.stream());
        } else if (frame.type() == RawHttp2.RST_STREAM) {
          assertThat(answered).contains(frame.stream());
          assertThat(frame.payload()).as("no error").containsOnly(0);
          ended++;
        }
      }

      for (int i = 0; i < CALLS; i++) {
        busy.end(2 * i + 1); // These were on their way.
      }
      assertThat(resetsBeforeNextAnswer(busy, 2 * CALLS + 1)).doesNotContain(1, 19);
    }
  }

  @Test
  void refusedCallsThatWereFinishedLeaveRoomForOthers() throws IOException {
    startWithRoomForTenUnfinished();
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      for (int stream = 1; stream < 100; stream += 4) {
        busy.head(stream, headers("POST", "/v1/txn", "application/json"));
        busy.next(frame -> frame.type() == RawHttp2.HEADERS);

        assertThat(resetsBeforeNextAnswer(busy, stream + 2)).isEmpty();
        busy.end(stream);
      }
    }
  }

  /** About 3,000 small answers fit, or 600 of the larger ones. */
  @ParameterizedTest
  @CsvSource({"100, 10000", "15000, 2500"})
  void isClosedIfItAsksOnWithoutTakingAnswers(int valueBytes, int calls) throws IOException {
    startWithValue(valueBytes);
    try (RawHttp2 other = new RawHttp2(server.port);
        RawHttp2 greedy = new RawHttp2(server.port)) {
      assertThat(resetsBeforeNextAnswer(other, 1)).isEmpty();

      for (int i = 0; i < calls; i++) {
        greedy.request(2 * i + 1, GET);
      }

      assertThatThrownBy(() -> greedy.next(frame -> false))
          .isInstanceOfAny(EOFException.class, SocketException.class);

      assertThat(resetsBeforeNextAnswer(other, 3)).isEmpty();
    }
  }

  @Test
  void answersThatWereTakenDoNotCount() throws IOException {
    startWithValue(15_000);
    try (RawHttp2 busy = new RawHttp2(server.port)) {
      busy.widen(0, 1 << 30);
      for (int i = 0; i < CALLS; i++) {
        busy.request(2 * i + 1, GET);
        busy.next(2 * i + 1);
      }
    }

    assertThat(server.replica.requests).hasSize(1 + CALLS);
  }

  @Test
  void aWriteThatIsDoneIsNotRefusedBesideUnreadAnswers() throws IOException {
    startWithValue(150_000);
    byte[] range = {0x12, 5, 0x0a, 3, 0x0a, 1, 'a'}; // A transaction that reads the key.
    byte[] delete = {0x0a, 1, 'a', 0x18, 1}; // With the previous value.
    try (RawHttp2 slow = new RawHttp2(server.port);
        RawHttp2 writer = new RawHttp2(server.port);
        RawHttp json = server.client()) {
      slow.call(1, "/etcdserverpb.KV/Txn", range);
      slow.end(1);
      slow.next(frame -> frame.type() == RawHttp2.DATA);
      // In one piece, so that they cannot wait for room as answers in parts do.
      List<KeyValue> items =
          List.of(new KeyValue(Bytes.utf8("a"), Bytes.wrap(new byte[150_000]), 2, 2, 1, 0));
      OpResult found = new OpResult.Txn(true, List.of(new OpResult.Ranged(items, 1, false)));
      OpResult deleted = new OpResult.Deleted(1, items);
      server.replica.override =
          request -> new Reply.Done(3, request instanceof Request.Read ? found : deleted);

      String read = "{\"success\":[{\"request_range\":{\"key\":\"YQ==\"}}]}";
      assertThat(json.send("POST", "/v3/kv/txn", read.getBytes(StandardCharsets.UTF_8)).status())
          .isEqualTo(429);
      writer.call(1, "/etcdserverpb.KV/DeleteRange", delete);
      writer.end(1);
      writer.next(1);

      assertThat(writer.next(1).type()).as("a refusal has no message").isEqualTo(RawHttp2.DATA);
    }
  }

  private void startWithValue(int bytes) {
    server =
        ApiServer.start(
            vertx,
            options ->
                options
                    .withRequestLimits(200_000, 128, 7_000)
                    .within(4 << 20, 200_000, 0, 1 << 30, 1));
    try (RawHttp setter = server.client()) {
      assertThat(setter.send("PUT", "/v1/kv/a", new byte[bytes]).status()).isEqualTo(200);
    }
  }

  @Test
  @Tag("extended")
  void itsEndIsNotReportedToEachCallForEachWriteThatWaits() throws IOException {
    server = ApiServer.start(vertx);
    OpenStreams streams = new OpenStreams(new AtomicLong(), 1 << 26, 1);
    AtomicInteger calls = new AtomicInteger();
    AtomicInteger failures = new AtomicInteger();
    AtomicInteger ends = new AtomicInteger();
    String filling = "~".repeat(32 << 10); // For all calls more than the socket takes.
    HttpServer bare =
        await(
            vertx
                .createHttpServer(
                    new HttpServerOptions()
                        .setInitialSettings(new Http2Settings().setMaxConcurrentStreams(CALLS)))
                .connectionHandler(streams::watch)
                .exceptionHandler(failure -> {})
                .requestHandler(
                    request -> {
                      request.response().exceptionHandler(failure -> failures.incrementAndGet());
                      request.response().closeHandler(none -> ends.incrementAndGet());
                      request.response().putHeader("filling", filling).writeHead();
                      calls.incrementAndGet();
                    })
                .listen(0, "127.0.0.1"));
    try {
      try (RawHttp2 gone = new RawHttp2(bare.actualPort())) {
        for (int i = 0; i < CALLS; i++) {
          gone.request(2 * i + 1, GET);
        }
        gone.flush();
        until(() -> calls.get() == CALLS);
      }
      until(() -> ends.get() == CALLS);

      assertThat(failures.get()).isLessThanOrEqualTo(2 * CALLS);
    } finally {
      await(bare.close());
    }
  }

  /** The only place for a request is taken, so that all others are refused. */
  private void startWithRoomForTenUnfinished() {
    server =
        ApiServer.start(
            vertx,
            options ->
                options
                    .withRequestLimits(1_000, 128, 7_000)
                    .withFlightLimits(1, 10, 1 << 16)
                    .within(160 << 10, 0, 0, 1 << 30, 1));
    server.replica.silent = true;
    try (RawHttp holder = server.client()) {
      holder.write("GET", "/v1/kv/a", null);
      until(() -> server.replica.requests.size() == 1);
    }
  }

  /** The streams that are reset until another request on the connection is answered. */
  private static List<Integer> resetsBeforeNextAnswer(RawHttp2 busy, int stream)
      throws IOException {
    busy.request(stream, headers("GET", "/version", "text/plain"));
    List<Integer> reset = new ArrayList<>();
    while (true) {
      RawHttp2.Frame frame = busy.next(any -> true);
      assertThat(frame.type()).isNotEqualTo(RawHttp2.GOAWAY);
      if (frame.stream() == stream) {
        return reset;
      }
      if (frame.type() == RawHttp2.RST_STREAM) {
        reset.add(frame.stream());
      }
    }
  }
}
