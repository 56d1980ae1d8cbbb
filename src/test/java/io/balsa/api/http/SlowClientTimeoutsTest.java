package io.balsa.api.http;

import static io.balsa.api.http.KeyResourceTest.assertProblem;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.port.ApiOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that take their time, with a limit of 1.5 s. */
@Tag("extended")
class SlowClientTimeoutsTest {
  private static final int LIMIT_MILLIS = 1_500;
  private static final byte[] BYTE = {'x'};

  @TempVertx private static Vertx vertx;
  private ApiServer server;

  @BeforeEach
  void start() {
    server = ApiServer.start(vertx, SlowClientTimeoutsTest::impatient);
  }

  @AfterEach
  void stop() {

    server.close();
  }

  private static ApiOptions impatient(ApiOptions o) {
    return o.withTimeouts(300, LIMIT_MILLIS);
  }

  @Test
  void closesAConnectionThatNeverEndsItsHead() {
    RawHttp client = server.client();
    client.write("GET /version HTTP/1.1\r\nX: ");

    assertCutOffWhileItDrips(client);
  }

  @Test
  void closesAConnectionThatNeverEndsItsSecondHead() {
    RawHttp client = server.client();
    assertThat(client.send("GET", "/version").status()).isEqualTo(200);
    client.write("GET /version HTTP/1.1\r\nX: ");

    assertCutOffWhileItDrips(client);
  }

  @Test
  void refusesABodyThatNeverEnds() {
    RawHttp client = server.client();
    client.write("PUT", "/v1/kv/a", null, "Content-Length: 1000000");
    Thread dripping = new Thread(() -> assertCutOffWhileItDrips(client));
    dripping.start();

    RawHttp.Answer answer = client.read(false);

    assertProblem(answer, 408, "body: not complete within 1500 ms");
    assertThat(answer.header("connection")).isEqualTo("close");
    assertThat(client.isClosedByServer()).isTrue();
    assertThat(server.replica.requests).isEmpty();
  }

  @Test
  void keepsAConnectionOnWhichRequestsAreMade() {
    RawHttp client = server.client();
    long end = System.nanoTime() + 2 * LIMIT_MILLIS * 1_000_000L;
    while (System.nanoTime() - end < 0) {
      assertThat(client.send("PUT", "/v1/kv/a", BYTE).status()).isEqualTo(200);
    }
  }

  /** As clients of gRPC do between two calls. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsAnHttp2ConnectionWhoseClientAnswersPings(boolean upgraded) {
    HttpClientAgent http2 =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(upgraded));
    AtomicInteger pings = new AtomicInteger();
    AtomicBoolean closed = new AtomicBoolean();
    await(
        http2
            .request(HttpMethod.GET, server.port, "127.0.0.1", "/version")
            .compose(
                request -> {
                  request.connection().pingHandler(ping -> pings.incrementAndGet());
                  request.connection().closeHandler(none -> closed.set(true));
                  return request.send().compose(response -> response.body());
                }));

    until(() -> closed.get() || pings.get() > 8); // Two limits.
    assertThat(closed).isFalse();
    await(http2.close());
  }

  /** Its unknown method begins no call, and keeps the timeout for silent sockets away. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closesAnHttp2ConnectionWhoseClientAnswersNone(boolean watches) throws IOException {
    try (RawHttp2 client = new RawHttp2(server.port)) {
      if (watches) {
        client.call(1, "/etcdserverpb.Watch/Watch", new byte[0]);
      }
      long end = System.nanoTime() + 10 * LIMIT_MILLIS * 1_000_000L;
      assertThatThrownBy(
              () -> {
                for (int stream = 3; System.nanoTime() - end < 0; stream += 2) {
                  client.call(stream, "/etcdserverpb.KV/None", new byte[0]);
                  client.end(stream);
                  client.next(stream);
                }
              })
          .isInstanceOfAny(EOFException.class, SocketException.class);
    }
  }

  @Test
  void keepsAWatchForAsLongAsThereAreEvents() {
    RawHttp watch = server.client();
    watch.write("GET", "/v1/watch", null);
    assertThat(watch.read(true).status()).isEqualTo(200);
    RawHttp writer = server.client();
    long end = System.nanoTime() + 2 * LIMIT_MILLIS * 1_000_000L;
    while (System.nanoTime() - end < 0) {
      assertThat(writer.send("PUT", "/v1/kv/a", BYTE).status()).isEqualTo(200);
    }
    assertThat(server.replica.counters().watches()).isEqualTo(1);
  }

  /** Answers each range with one of 1 GB, of which the client reads nothing. */
  @Test
  void endsALongAnswerThatIsNotReadAndServesWhoWaitsForItsRoom() throws IOException {
    server.close();
    server = ApiServer.start(vertx, o -> impatient(o).within(8 << 20, 250_000, 0, 1 << 30, 1));
    byte[] value = new byte[1_000_000];
    KeyValue item = new KeyValue(Bytes.utf8("a"), Bytes.wrap(value), 2, 2, 1, 0);
    server.replica.override =
        request -> {
          return request instanceof Request.Read
              ? new Reply.AnswerOpened(
                  7,
                  new Result.InParts(
                      2,
                      OpResult.Ranged.NONE,
                      List.of(new Result.Section(1_000, 1_000_000_000, 1_000_000))))
              : new Reply.AnswerPart(List.of(item), request instanceof Request.AnswerClose);
        };
    byte[] range =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build().toByteArray();
    try (RawHttp2 http2 = new RawHttp2(server.port)) {
      for (int stream = 1; stream <= 3; stream += 2) {
        http2.call(stream, "/etcdserverpb.KV/Range", range);
        http2.end(stream);
      }
      int stream = 5; // Others on the same connection are served meanwhile.
      long begun = System.nanoTime();
      while (!server.replica.requests.contains(new Request.AnswerClose(7))) {
        long parts = partsAsked();
        long millis = (System.nanoTime() - begun) / 1_000_000;
        assertThat(parts).isLessThanOrEqualTo(millis < LIMIT_MILLIS ? 1 : 2);
        assertThat(millis).as("not cut off").isLessThan(20_000);
        http2.call(stream, "/etcdserverpb.KV/None", range);
        assertThat(http2.next(stream).type()).isEqualTo(RawHttp2.HEADERS);
        stream += 2;
      }
      until(() -> partsAsked() == 2);
    }
  }

  private long partsAsked() {
    return server.replica.requests.stream()
        .filter(request -> request instanceof Request.AnswerNext)
        .count();
  }

  /** Sends a byte now and then until it is cut off: too few for a head that is too large. */
  private static void assertCutOffWhileItDrips(RawHttp client) {
    long[] last = {System.nanoTime()};
    until(
        () -> {
          if (System.nanoTime() - last[0] > 20_000_000) {
            last[0] = System.nanoTime();
            try {
              client.write(BYTE);
            } catch (UncheckedIOException cutOff) {
              return true;
            }
          }
          return false;
        });
  }
}
