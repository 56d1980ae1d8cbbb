package io.balsa.api.etcd.transport;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.EtcdClient;
import io.balsa.api.http.ApiServer;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.balsa.port.ApiOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.parsetools.RecordParser;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Watch and keep-alive as JSON: lines that etcd's gateway would write. */
class JsonStreamTest {
  private static final String HEADER =
      "{\"result\":{\"header\":{\"cluster_id\":\"77\",\"member_id\":\"1\",\"revision\":\"%d\",\"raft_term\":\"2\"}";
  private static final String END = "end";

  @TempVertx private static Vertx vertx;
  private ApiServer server;
  private EtcdClient grpc;
  private HttpClientAgent http;

  @BeforeEach
  void start() {
    startWith(UnaryOperator.identity());
  }

  private void startWith(UnaryOperator<ApiOptions> options) {
    server = ApiServer.start(vertx, options);
    grpc = new EtcdClient(vertx, server.port);
    http = vertx.createHttpClient();
  }

  @AfterEach
  void stop() {
    await(http.close());
    grpc.close();
    server.close();
  }

  /** One call. */
  private final class Call {
    final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    final HttpClientRequest request;
    private final Future<HttpClientResponse> answer;
    HttpClientResponse response;

    Call(String path) {
      request =
          await(
              http.request(
                  new RequestOptions()
                      .setMethod(HttpMethod.POST)
                      .setHost("127.0.0.1")
                      .setPort(server.port)
                      .setURI(path)));
      answer = request.response().map(this::read); // Before any of it can come.
    }

    Call send(String... parts) {
      request.setChunked(true);
      for (String part : parts) {
        await(request.write(Buffer.buffer(part)));
      }
      return this;
    }

    Call end() {
      request.end();
      return this;
    }

    String next() {
      if (response == null) {
        response = await(answer);
      }
      return take(lines);
    }

    private HttpClientResponse read(HttpClientResponse come) {
      come.handler(RecordParser.newDelimited("\n", line -> lines.add(line.toString())));
      come.exceptionHandler(failure -> lines.add(failure.toString()));
      come.endHandler(none -> lines.add(END));
      return come;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v3/watch", "/v3beta/watch"})
  void eachMessageIsALineAtOnce(String path) {
    Call call = new Call(path).send("{\"create_request\":{\"key\":\"YQ==\",\"prev_kv\":true}}");
    assertThat(call.next()).isEqualTo(HEADER.formatted(1) + ",\"created\":true}}");
    assertThat(call.response.statusCode()).isEqualTo(200);
    assertThat(call.response.getHeader("content-type")).isEqualTo("application/json");
    assertThat(call.response.getHeader("transfer-encoding")).isEqualTo("chunked");

    grpc.put("a", "1");
    assertThat(call.next())
        .isEqualTo(
            HEADER.formatted(2)
                + ",\"events\":[{\"kv\":{\"key\":\"YQ==\",\"create_revision\":\"2\","
                + "\"mod_revision\":\"2\",\"version\":\"1\",\"value\":\"MQ==\"}}]}}");
    grpc.delete("a");
    assertThat(call.next())
        .startsWith(
            HEADER.formatted(3)
                + ",\"events\":[{\"type\":\"DELETE\",\"kv\":{\"key\":\"YQ==\",\"mod_revision\":\"3\"},\"prev_kv\":{");
  }

  @Test
  void objectsFollowOneAnotherHoweverTheyAreCut() {
    Call call =
        new Call("/v3/watch")
            .send(
                " {\"create_request\":{\"key\":\"e",
                "30=\",\"x\\\"}\":1,\"watch_id\":5}}\n{\"create_request\":{\"key\":\"YQ==\",\"watch_",
                "id\":\"5\"}}{\"cancelRequest\":{\"watchId\":5}}")
            .end();
    assertThat(call.next()).endsWith("\"watch_id\":\"5\",\"created\":true}}");
    assertThat(call.next())
        .endsWith(
            "\"watch_id\":\"-1\",\"created\":true,\"canceled\":true,"
                + "\"cancel_reason\":\"mvcc: duplicate watch ID provided on the WatchStream\"}}");
    assertThat(call.next()).endsWith("\"watch_id\":\"5\",\"canceled\":true}}");
    assertThat(call.next()).isEqualTo(END); // No watch is left, and no other can come.
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '|',
      value = {
        "hello,invalid character 'h' looking for beginning of value",
        "{bad,unexpected EOF",
      })
  void whatIsNoJsonIsRefused(String body, String text) {
    Call call = new Call("/v3/watch");
    Future<Buffer> answer = call.request.response().compose(HttpClientResponse::body);
    call.send(body).end();
    assertThat(await(answer).toString())
        .isEqualTo("{\"error\":\"%s\",\"message\":\"%s\",\"code\":2}".formatted(text, text));
    assertThat(await(call.request.response()).statusCode()).isEqualTo(500);
  }

  @Test
  void keepAlivesAreAnsweredAndTheCallEnds() {
    Call call = new Call("/v3/lease/keepalive").send("{\"ID\":\"77\"}{\"ID\":78}").end();
    assertThat(call.next()).isEqualTo(HEADER.formatted(1) + ",\"ID\":\"77\"}}");
    assertThat(call.next()).isEqualTo(HEADER.formatted(1) + ",\"ID\":\"78\"}}");
    assertThat(call.next()).isEqualTo(END);
  }

  /** As web pages watch: a message of the socket for each object. */
  @Test
  void aWebSocketCarriesTheSameMessages() {
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    WebSocketClient client = vertx.createWebSocketClient();
    WebSocket socket =
        await(
            client
                .connect(server.port, "127.0.0.1", "/v3/watch")
                .onSuccess(
                    opened -> {
                      opened.textMessageHandler(messages::add);
                      opened.closeHandler(none -> messages.add(END));
                    }));
    socket.writeTextMessage("{\"create_request\":{\"key\":\"YQ==\"}}");
    assertThat(take(messages)).isEqualTo(HEADER.formatted(1) + ",\"created\":true}}");
    grpc.put("a", "1");
    grpc.put("a", "2");
    assertThat(take(messages)).contains("\"events\":[{\"kv\":", "\"value\":\"MQ==\"");
    assertThat(take(messages)).contains("\"value\":\"Mg==\"");

    await(server.undeploy());
    assertThat(take(messages)).contains("\"error\":", "etcdserver: server stopped");
    assertThat(take(messages)).isEqualTo(END);
    await(client.close());
  }

  @Test
  void aWebSocketOfAnotherSiteIsRefused() {
    WebSocketClient client = vertx.createWebSocketClient();
    WebSocketConnectOptions foreign =
        new WebSocketConnectOptions()
            .setHost("127.0.0.1")
            .setPort(server.port)
            .setURI("/v3/watch")
            .addHeader("Origin", "http://evil.example");
    Future<Throwable> failure =
        client.connect(foreign).transform(opened -> Future.succeededFuture(opened.cause()));
    assertThat(await(failure))
        .isInstanceOfSatisfying(
            UpgradeRejectedException.class,
            refused -> assertThat(refused.getStatus()).isEqualTo(403));
    await(client.close());
  }

  private static String take(BlockingQueue<String> lines) {
    try {
      String line = lines.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(line).as("a line").isNotNull();
      return line;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void anErrorIsALineOfItsOwn() {
    Call call = new Call("/v3/watch").send("{\"create_request\":{\"key\":\"YQ==\"}}").end();
    call.next();
    await(server.undeploy());
    assertThat(call.next())
        .isEqualTo(
            "{\"error\":{\"grpc_code\":14,\"http_code\":503,\"code\":14,"
                + "\"message\":\"etcdserver: server stopped\",\"http_status\":\"Service Unavailable\"}}");
    assertThat(call.next()).isEqualTo(END);
  }

  @Test
  void anErrorBeforeTheFirstMessageIsTheStatus() {
    server.replica.override =
        request ->
            request instanceof Request.MemberList ? new Reply.Members(1, 0, 0, List.of()) : null;
    Call call = new Call("/v3/watch");
    call.request.putHeader("Grpc-Metadata-hasleader", "true");
    call.send("{\"create_request\":{\"key\":\"YQ==\"}}").end();
    assertThat(call.next()).contains("\"grpc_code\":14", "etcdserver: no leader");
    assertThat(call.response.statusCode()).isEqualTo(503);
  }

  /** There are no pings: it is told how far it is, as etcd does where nothing happens for long. */
  @Test
  @Tag("extended")
  void aQuietWatchIsKeptOpen() {
    stop();
    startWith(options -> options.withTimeouts(3_000, 4_000));
    String progress = HEADER.formatted(1) + "}}";
    Call call = new Call("/v3/watch").send("{\"create_request\":{\"key\":\"YQ==\"}}").end();
    call.next();
    for (int i = 0; i < 3; i++) { // Each after half an idle timeout at least.
      until(
          () -> {
            server.replica.pass(10);
            return !call.lines.isEmpty();
          });
      assertThat(call.next()).isEqualTo(progress);
    }
    grpc.put("a", "1");
    assertThat(Stream.generate(call::next).dropWhile(progress::equals).findFirst().orElseThrow())
        .startsWith(HEADER.formatted(2) + ",\"events\"");
  }
}
