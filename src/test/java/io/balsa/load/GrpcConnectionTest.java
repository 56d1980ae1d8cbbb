package io.balsa.load;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import io.balsa.kit.TempVertx;
import io.balsa.net.Http2Client;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.NetClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls to a server that takes two at a time, and answers as the path says. */
class GrpcConnectionTest {
  @TempVertx private static Vertx vertx;

  private final AtomicInteger closedConnections = new AtomicInteger();
  private HttpServer server;
  private NetClient client;
  private Context context;
  private GrpcConnection connection;

  @BeforeEach
  void connect() {
    server =
        await(
            vertx
                .createHttpServer(
                    new HttpServerOptions()
                        .setInitialSettings(new Http2Settings().setMaxConcurrentStreams(2)))
                .connectionHandler(
                    each -> each.closeHandler(none -> closedConnections.incrementAndGet()))
                .requestHandler(GrpcConnectionTest::take)
                .listen(0, "127.0.0.1"));
    client = vertx.createNetClient(Http2Client.socketOptions(null, null));
    context = vertx.getOrCreateContext();
    open(1);
  }

  private void open(int firstStream) {
    Endpoint endpoint = new Endpoint(false, "127.0.0.1", server.actualPort());
    connection =
        await(
            Future.future(
                opened ->
                    context.runOnContext(
                        none ->
                            GrpcConnection.open(client, endpoint, null, firstStream)
                                .onComplete(opened))));
  }

  @AfterEach
  void close() {
    await(client.close());
    await(server.close());
  }

  private static void take(HttpServerRequest request) {
    if (request.path().equals("/early")) {
      request.response().putHeader("grpc-status", "8").putHeader("grpc-message", "too long").end();
    } else {
      request.body().onSuccess(body -> answer(request, body));
    }
  }

  private static void answer(HttpServerRequest request, Buffer body) {
    HttpServerResponse response = request.response();
    switch (request.path()) {
      case "/echo" -> response.putTrailer("grpc-status", "0").end(body);
      case "/twice" -> response.putTrailer("grpc-status", "0").end(body.copy().appendBuffer(body));
      case "/cut" -> response.putTrailer("grpc-status", "0").end(body.slice(0, 6));
      case "/refused" -> response.putTrailer("grpc-status", "8").end();
      case "/ping" ->
          request
              .connection()
              .ping(Buffer.buffer(new byte[8]))
              .onSuccess(pong -> response.putTrailer("grpc-status", "0").end(body));
      case "/no-status" -> response.end(body);
      case "/proxy" -> response.setStatusCode(502).end("Bad Gateway");
      case "/reset" -> response.reset(7);
      default -> request.connection().close();
    }
  }

  private Future<byte[]> call(String path, byte[] message) {
    return Future.future(
        answered ->
            context.runOnContext(
                none -> connection.call(connection.method(path), message).onComplete(answered)));
  }

  @Test
  void callsBeyondTheServersLimitsOnStreamsAndWindowsWaitAndGetTheirOwnAnswers() {
    Random random = new Random(1);
    List<byte[]> messages = new ArrayList<>();
    for (int length : new int[] {0, 1, 20 << 20, 16_379, 70_000, 2}) {
      byte[] message = new byte[length];
      random.nextBytes(message);
      messages.add(message);
    }

    List<Future<byte[]>> answers = messages.stream().map(each -> call("/echo", each)).toList();

    for (int i = 0; i < messages.size(); i++) {
      assertThat(Arrays.mismatch(await(answers.get(i)), messages.get(i))).isEqualTo(-1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/twice, the response is not exactly one message",
    "/cut, the response is not exactly one message",
    "/refused, gRPC status 8",
    "/no-status, the stream ended without a gRPC status",
    "/proxy, HTTP status 502 without a gRPC status",
    "/reset, the stream was reset with HTTP/2 error 7"
  })
  void aBadResponseFailsItsCallAndNoOther(String path, String reason) {
    assertThat(failure(call(path, new byte[3]))).hasMessage(reason);
    assertThat(await(call("/echo", new byte[3]))).hasSize(3);
  }

  @Test
  void callsAfterTheLastStreamIdUseANewConnection() {
    open(Integer.MAX_VALUE - 4);

    List<Future<byte[]>> answers = new ArrayList<>();
    for (int length = 0; length < 8; length++) {
      answers.add(call("/echo", new byte[length]));
    }

    assertThat(answers).map(answer -> await(answer).length).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    until("the old connection is closed", () -> closedConnections.get() == 1);
    assertThat(await(call("/echo", new byte[3]))).hasSize(3);
  }

  @Test
  void answersPings() {
    assertThat(await(call("/ping", new byte[3]))).hasSize(3);
  }

  @Test
  void aCallThatIsRefusedBeforeItIsSentInFullFreesItsStream() {
    for (int i = 0; i < 3; i++) {
      assertThat(failure(call("/early", new byte[300_000]))).hasMessage("too long");
    }
    assertThat(await(call("/echo", new byte[3]))).hasSize(3);
  }

  @Test
  void aClosedConnectionFailsCallsInFlightWaitingAndLater() {
    List<Future<byte[]>> calls = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      calls.add(call("/close", new byte[3]));
    }

    calls.forEach(
        call -> assertThat(failure(call)).hasMessageEndingWith("has closed the connection"));
    assertThat(failure(call("/echo", new byte[3])))
        .hasMessageEndingWith("has closed the connection");
  }
}
