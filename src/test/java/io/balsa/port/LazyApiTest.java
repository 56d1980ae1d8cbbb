package io.balsa.port;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Http2Frames;
import io.balsa.kit.RawGrpc;
import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LazyApiTest {
  @TempVertx private Vertx vertx;
  private final CompletableFuture<Void> mayLoad = new CompletableFuture<>();
  private final List<Boolean> loadsOnEventLoop = new CopyOnWriteArrayList<>();
  private final List<HttpServerRequest> arrived = new CopyOnWriteArrayList<>();
  private final List<String> served = new CopyOnWriteArrayList<>();
  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private volatile Error failure;
  private int port;

  @BeforeEach
  void listen() {
    vertx.exceptionHandler(reported::add);
    LazyApi api = new LazyApi(vertx, this::load);
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(
                request -> {
                  api.handle(request);
                  arrived.add(request);
                });
    port = await(server.listen(0, "127.0.0.1")).actualPort();
  }

  @AfterEach
  void letTheWorkerGo() {
    mayLoad.complete(null);
  }

  private Handler<HttpServerRequest> load() {
    loadsOnEventLoop.add(Context.isOnEventLoopThread());
    mayLoad.join();
    if (failure != null) {
      throw failure;
    }
    return request -> {
      served.add(request.path());
      request.body().onSuccess(body -> request.response().end(body));
    };
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  void requestsThatArriveTogetherWaitForOneLoadAndKeepTheirBodies(HttpVersion version) {
    HttpClientAgent client =
        vertx.createHttpClient(RawGrpc.h2c().setProtocolVersion(version), new PoolOptions());
    List<String> bodies =
        IntStream.range(0, 40).mapToObj(i -> ("#" + i).repeat(i * i * 40)).toList();
    List<Future<Buffer>> answers = new ArrayList<>();
    for (String body : bodies) {
      answers.add(
          client
              .request(HttpMethod.POST, port, "127.0.0.1", "/")
              .compose(request -> request.send(body).compose(HttpClientResponse::body)));
    }
    until(() -> !arrived.isEmpty());
    assertThat(served).isEmpty();

    mayLoad.complete(null);

    assertThat(answers.stream().map(answer -> await(answer).toString()).toList().equals(bodies))
        .as("each body comes back")
        .isTrue();
    assertThat(loadsOnEventLoop).containsExactly(false);
    await(client.close());
  }

  @Test
  void aConnectionOfHttp2IsReadUntilManyRequestsWait() throws IOException {
    int many = LazyApi.FREELY_WAITING_MAX + 1;
    try (RawHttp2 client = new RawHttp2(port);
        RawHttp other = new RawHttp(port)) {
      for (int count = 1; count <= many; count++) {
        int sent = count;
        client.request(2 * sent - 1, Http2Frames.headers("GET", "/early", "text/plain"));
        client.flush();
        until(() -> arrived.size() == sent);
      }
      client.request(2 * many + 1, Http2Frames.headers("GET", "/unread", "text/plain"));
      client.flush();
      other.write("GET", "/other", new byte[0]);
      until(() -> arrived.size() > many);
      assertThat(arrived).extracting(HttpServerRequest::path).doesNotContain("/unread");

      mayLoad.complete(null);

      assertThat(client.next(2 * many + 1).type()).isEqualTo(Http2Frames.HEADERS);
      assertThat(served).hasSize(many + 2).endsWith("/other", "/unread");
    }
  }

  @Test
  void aRequestWhoseClientHasLeftIsNotServed() throws IOException {
    try (RawHttp2 resets = new RawHttp2(port);
        RawHttp stays = new RawHttp(port)) {
      resets.head(1, Http2Frames.headers("POST", "/reset", "text/plain"));
      resets.cancel(1);
      resets.flush();
      try (RawHttp closes = new RawHttp(port)) {
        closes.write("GET", "/closed", new byte[0]);
      }
      until(() -> arrived.stream().filter(each -> each.response().closed()).count() == 2);

      mayLoad.complete(null);

      assertThat(stays.send("GET", "/stays").status()).isEqualTo(200);
      assertThat(served).containsExactly("/stays");
    }
  }

  @Test
  void aFailedLoadIsReportedAndTheNextRequestTriesAgain() {
    failure = new NoClassDefFoundError("excluded");
    mayLoad.complete(null);
    try (RawHttp first = new RawHttp(port);
        RawHttp second = new RawHttp(port)) {
      first.write("GET", "/first", new byte[0]);
      assertThat(first.isClosedByServer()).isTrue();
      until(() -> reported.contains(failure));

      failure = null;

      assertThat(second.send("GET", "/second").status()).isEqualTo(200);
    }
  }
}
