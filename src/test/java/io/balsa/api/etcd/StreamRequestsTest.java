package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.health.HealthGrpcClient;
import io.balsa.api.etcd.proto.v3electionpb.ElectionGrpcClient;
import io.balsa.api.etcd.service.KeepAlives;
import io.balsa.api.etcd.service.Snapshots;
import io.balsa.api.etcd.service.WatchService;
import io.balsa.api.http.ApiServer;
import io.balsa.kit.Await;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.port.ApiOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.StreamResetException;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.ServiceMethod;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the requests of streaming calls may come, over HTTP/1.1 and HTTP/2. */
class StreamRequestsTest {
  private static final int IDLE_MILLIS = 900;

  @TempVertx private static Vertx vertx;
  private ApiServer server;
  private EtcdClient grpc;
  private HttpClient http2;

  @BeforeEach
  void start() {
    server = ApiServer.start(vertx, StreamRequestsTest::impatient);
    grpc = new EtcdClient(vertx, server.port);
    http2 = vertx.httpClientBuilder().with(EtcdClient.http2()).build();
  }

  private static ApiOptions impatient(ApiOptions o) {
    return o.withTimeouts(500, IDLE_MILLIS);
  }

  @AfterEach
  void stop() {
    await(http2.close());
    grpc.close();
    server.close();
  }

  private HttpClientRequest post(String path) {
    return await(http2.request(HttpMethod.POST, server.port, "127.0.0.1", path));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v3/watch",
        "/v3/lease/keepalive",
        "/v3/election/observe",
        "/v3/maintenance/snapshot"
      })
  void whoAsksBeforeSendingTheBodyIsToldToGoOn(String path) throws Exception {
    try (RawHttp client = ask(path)) {
      assertThat(client.read(true).status()).isEqualTo(100);
    }
    invited(post(path));
  }

  private RawHttp ask(String path) {
    RawHttp client = server.client();
    client.write("POST", path, null, "Content-Length: 32", "Expect: 100-Continue");
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {WatchService.WATCH, KeepAlives.METHOD, Snapshots.METHOD})
  void soIsWhoCallsByGrpc(String method) {
    invited(post(method).putHeader("content-type", "application/grpc"));
  }

  private static void invited(HttpClientRequest request) {
    Promise<Void> invited = Promise.promise();
    request
        .setChunked(true)
        .putHeader("expect", "100-continue")
        .continueHandler(none -> invited.complete())
        .writeHead();
    await(invited.future());
  }

  /** It may send the body all the same, which would look like another request. */
  @ParameterizedTest
  @ValueSource(strings = {"/v3/watch", "/v3/maintenance/snapshot"})
  void whoIsRefusedInsteadIsNotHeardAnyMore(String path) throws Exception {
    server.close();
    server = ApiServer.start(vertx, o -> o.withFlightLimits(0, 0, o.inFlight().watchWindowBytes()));
    try (RawHttp client = ask(path)) {
      RawHttp.Answer answer = client.read(true);
      assertThat(answer.status()).isEqualTo(429);
      assertThat(answer.header("connection")).isEqualTo("close");
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void oneWithoutTheMessageThatIsNeededIsRefused() {
    assertThat(endOfEmpty(ElectionGrpcClient.Observe))
        .isEqualTo("INTERNAL grpc: no message in the request");
    assertThat(endOfEmpty(HealthGrpcClient.Watch))
        .isEqualTo("INTERNAL grpc: no message in the request");
  }

  private <Q, R> String endOfEmpty(ServiceMethod<R, Q> method) {
    GrpcClientRequest<Q, R> request = await(grpc.grpc.request(grpc.server, method));
    request.end();
    return await(
        request
            .response()
            .compose(
                response ->
                    response
                        .end()
                        .transform(
                            end ->
                                Future.succeededFuture(
                                    response.status().name() + " " + response.statusMessage()))));
  }

  @Test
  void anEmptyBodyIsAMessageWithoutFields() throws Exception {
    grpc.put("/7", "leads");
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    HttpClientRequest request = post("/v3/election/observe");
    request.response().onSuccess(response -> response.handler(line -> lines.add(line.toString())));
    request.end();
    assertThat(lines.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
        .contains("\"kv\":{\"key\":\"Lzc=\"");
  }

  /** Other calls of the client have the same connection. */
  @ParameterizedTest
  @ValueSource(strings = {"/v3/maintenance/snapshot", "/v3/kv/put"})
  @Tag("extended")
  void oneThatIsNotCompletedInTimeEndsAlone(String path) throws Exception {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    HttpClientRequest watch = post("/v3/watch");
    watch.response().onSuccess(response -> response.handler(line -> lines.add(line.toString())));
    watch.end("{\"create_request\":{\"key\":\"YQ==\"}}");
    assertThat(lines.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).contains("created");

    HttpClientRequest late = post(path).setChunked(true);
    Promise<Throwable> end = Promise.promise();
    late.response().compose(HttpClientResponse::body).onFailure(end::tryComplete);
    late.write(Buffer.buffer("{"));

    assertThat(await(end.future())).isInstanceOf(StreamResetException.class);
    assertThat(late.connection()).isSameAs(watch.connection());
    grpc.put("a", "1");
    assertThat(lines.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).contains("events");
  }
}
