package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MirrorStream;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.Watches;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Mirror;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a client behind a proxy that speaks only HTTP/1.1, and that may buffer watch responses
 * despite their headers.
 */
@Tag("extended")
class Http1ProxyTest {
  private static final int BODY_BYTES_MAX = 50_000;
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  @TempVertx private static Vertx vertx;

  @TempMember(small = true)
  private static TestMember member;

  private final List<HttpServerResponse> watches = new CopyOnWriteArrayList<>();
  private final Set<HttpServerResponse> muted = ConcurrentHashMap.newKeySet();
  private HttpClientAgent upstream;
  private HttpServer proxy;
  private String url;
  private volatile boolean buffers;

  @BeforeEach
  void start() {
    member.awaitReady();
    upstream = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(50));
    proxy =
        vertx
            .createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
            .requestHandler(request -> request.body().onSuccess(body -> relay(request, body)));
    url = "http://127.0.0.1:" + await(proxy.listen(0, "127.0.0.1")).actualPort();
  }

  @AfterEach
  void stop() {
    await(proxy.close());
    await(upstream.close());
  }

  private void relay(HttpServerRequest request, Buffer body) {
    if (body.length() > BODY_BYTES_MAX) {
      request.response().setStatusCode(413).end("<html>too large</html>");
      return;
    }
    upstream
        .request(request.method(), member.port(), "127.0.0.1", request.uri())
        .onSuccess(
            out -> {
              out.headers().setAll(request.headers());
              out.send(body).onSuccess(answer -> relay(answer, request));
            });
  }

  private void relay(HttpClientResponse answer, HttpServerRequest request) {
    HttpServerResponse response = request.response().setStatusCode(answer.statusCode());
    response.headers().setAll(answer.headers());
    answer.exceptionHandler(failure -> request.connection().close());
    if (!request.path().equals("/v1/watch")) {
      answer.pipeTo(response);
      return;
    }
    watches.add(response);
    answer.handler(
        part -> {
          if (buffers) {
            muted.add(response);
          }
          if (!muted.contains(response)) {
            response.write(part);
          }
        });
  }

  private BalsaStore store() {
    return BalsaStore.connect(new ClientSettings().endpoints(url).requestTimeout(TIMEOUT));
  }

  private static void put(String key, String value) {
    await(member.client().put(key, value));
  }

  /** Makes the open watches miss the puts of these keys, and then disconnects them. */
  private void missAndReconnect(String... keys) {
    List<HttpServerResponse> open = List.copyOf(watches);
    muted.addAll(open);
    List.of(keys).forEach(key -> put(key, "1"));
    open.forEach(HttpServerResponse::reset);
  }

  @Test
  void fallsBackToHttp1WithoutLoggingAnError() {
    try (LogLines vertxLog = LogLines.of(ConnectionBase.class.getPackage());
        LogLines own = LogLines.of(HttpLink.class.getPackage());
        BalsaStore store = BalsaStore.connect(url)) {
      store.put("plain", "v");

      assertThat(store.get("plain").orElseThrow().text()).isEqualTo("v");
      assertThat(own.count("INFO", "using HTTP/1.1", url)).isEqualTo(1);
      assertThat(vertxLog.find("ERROR")).isEmpty();
    }
  }

  @Test
  void aWriteAboveTheProxysLimitIsRefused() {
    try (BalsaStore store = BalsaStore.connect(url)) {
      assertThatThrownBy(() -> store.put("large", "v".repeat(BODY_BYTES_MAX + 1)))
          .isInstanceOfSatisfying(
              RefusedException.class, refused -> assertThat(refused.kind()).isEqualTo("too-large"))
          .hasMessageContaining("proxy");
    }
  }

  @Test
  void aBackupAsksNotToBeBuffered() {
    RawHttp.Answer backup =
        RawHttp.once(member.port(), "POST", "/v3/maintenance/snapshot", new byte[0]);

    assertThat(backup.header("x-accel-buffering")).isEqualTo("no");
  }

  @Test
  void aMirrorIsCurrentOnlyWhileItsWatchDelivers() {
    put("buffered/a", "old");
    buffers = true;
    try (LogLines log = LogLines.of(Watches.class.getPackage());
        BalsaStore store = store()) {
      Mirror mirror = store.mirror("buffered/");
      put("buffered/a", "new");
      until(() -> log.count("WARN", "no member serves a mirror") == 1);
      assertThat(log.find("WARN", "turn off its buffering")).hasSize(1);
      assertThat(mirror.isCurrent()).isFalse();

      buffers = false;
      until(mirror::isCurrent);
      assertThat(mirror.get("buffered/a").orElseThrow().text()).isEqualTo("new");

      buffers = true;
      until(() -> !mirror.isCurrent());
    }
  }

  @Test
  void aMirrorIsCurrentAgainWhenItsListenerHasTakenTheBacklog() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (BalsaStore store = store()) {
      Mirror mirror =
          store.mirror(
              "backlog/",
              event -> {
                blocked.complete(null);
                released.join();
              });
      until(mirror::isCurrent);
      missAndReconnect("backlog/a", "backlog/b");

      until(blocked::isDone);
      Await.never("current", Duration.ofMillis(200), mirror::isCurrent);
      released.complete(null);
      until(mirror::isCurrent);
      assertThat(mirror.items()).hasSize(2);

      mirror.close();
      assertThat(mirror.isCurrent()).isFalse();
    } finally {
      released.complete(null);
    }
  }

  @Test
  void aMirrorStreamTellsItsStateInOrderWithItsEvents() {
    put("order/a", "1");
    BalsaClient client =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url)));
    List<Object> told = new CopyOnWriteArrayList<>();
    MirrorStream stream =
        client
            .mirror(WatchOptions.ofPrefix("order/"))
            .currentHandler(told::add)
            .handler(event -> told.add(event.changes().get(0).item().keyText()));
    until(() -> told.contains(true));

    stream.pause();
    missAndReconnect("order/b", "order/c");
    until(() -> watches.size() == 2);
    stream.resume();
    until(() -> told.size() == 6);
    await(client.close());

    until(() -> told.size() == 7);
    assertThat(told).containsExactly("order/a", true, false, "order/b", "order/c", true, false);
  }
}
