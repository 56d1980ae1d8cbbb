package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Watch;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.RecordingProxy;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a member behind real proxies that use Debian's default settings. */
@Tag("slow")
class ProxiesTest {
  private static final Duration LONGER_THAN_IDLE_TIMEOUTS = Duration.ofSeconds(65);

  enum Proxy {
    NGINX,
    NGINX_HTTP2,
    HAPROXY
  }

  /**
   * Proxies with two upstreams. The first upstream executes each request, and dies before it
   * responds.
   */
  enum Failover {
    NGINX,
    NGINX_WITHOUT_RETRIES,
    HAPROXY,
    HAPROXY_RETRYING_READS
  }

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static final List<Process> processes = new ArrayList<>();
  private static final Map<Enum<?>, Integer> ports = new HashMap<>();
  private static TestMember member;
  private static RecordingProxy dying;

  @BeforeAll
  static void start() throws IOException {
    Subprocess.assumeInstalled("nginx", "haproxy");
    member =
        TestMember.start(
            vertx,
            TestMember.options(directory.resolve("data"))
                .setPageWrites(true)
                .setHostWhitelist(List.of("two"))); // nginx sends its upstream's name.
    member.awaitReady();
    for (Proxy proxy : Proxy.values()) {
      ports.put(proxy, Ports.free());
    }
    for (Failover proxy : Failover.values()) {
      ports.put(proxy, Ports.free());
    }
    dying = new RecordingProxy(vertx, member.port()).dying();
    run(
        "nginx.conf",
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off; client_body_temp_path body; proxy_temp_path proxy;
          fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
          server {
            listen 127.0.0.1:%2$d;
            location / { proxy_pass %1$s; }
            location /balsa/ { proxy_pass %1$s/; }
          }
          server { listen 127.0.0.1:%3$d http2; location / { proxy_pass %1$s; } }
          upstream two { server 127.0.0.1:%4$d max_fails=0; server 127.0.0.1:%5$d backup; }
          server { listen 127.0.0.1:%6$d; location / { proxy_pass http://two; } }
          server {
            listen 127.0.0.1:%7$d;
            location / { proxy_pass http://two; proxy_next_upstream off; }
          }
        }
        """
            .formatted(
                member.url(),
                port(Proxy.NGINX),
                port(Proxy.NGINX_HTTP2),
                dying.port(),
                member.port(),
                port(Failover.NGINX),
                port(Failover.NGINX_WITHOUT_RETRIES)),
        "nginx",
        "-e",
        "stderr",
        "-p",
        directory.toString(),
        "-c");
    run(
        "haproxy.cfg",
        """
        defaults
          mode http
          timeout connect 5000
          timeout client 50000
          timeout server 50000
        listen balsa
          bind 127.0.0.1:%1$d
          server n1 127.0.0.1:%2$d
        listen two
          bind 127.0.0.1:%4$d
          balance first
          option redispatch 1
          server dying 127.0.0.1:%3$d
          server n1 127.0.0.1:%2$d
        listen retrying
          bind 127.0.0.1:%5$d
          balance first
          option redispatch 1
          retry-on all-retryable-errors
          http-request disable-l7-retry unless METH_GET
          server dying 127.0.0.1:%3$d
          server n1 127.0.0.1:%2$d
        """
            .formatted(
                port(Proxy.HAPROXY),
                member.port(),
                dying.port(),
                port(Failover.HAPROXY),
                port(Failover.HAPROXY_RETRYING_READS)),
        "haproxy",
        "-f");
    ports.values().forEach(port -> until("a proxy listens on " + port, () -> listens(port)));
  }

  /** Writes the settings to a file, and starts the command with that file as its last argument. */
  private static void run(String file, String settings, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.command().add(Files.writeString(directory.resolve(file), settings).toString());
    processes.add(builder.redirectOutput(directory.resolve(file + ".log").toFile()).start());
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    if (member != null) {
      dying.close();
      member.stop();
    }
  }

  private static int port(Enum<?> proxy) {
    return ports.get(proxy);
  }

  private static String url(Enum<?> proxy) {
    return "http://127.0.0.1:" + port(proxy);
  }

  /** Tests all proxies at once, because the wait takes a minute. */
  @Test
  void streamsAndWaitsOutlastTheIdleTimeouts() throws Exception {
    List<BalsaStore> stores = new ArrayList<>(List.of(BalsaStore.connect(member.url())));
    try {
      BalsaStore direct = stores.get(0);
      direct.put("e/1", "first");
      List<Hold> holds = new ArrayList<>();
      List<CompletableFuture<?>> waits = new ArrayList<>();
      List<Mirror> mirrors = new ArrayList<>();
      for (Proxy proxy : Proxy.values()) {
        BalsaStore store = BalsaStore.connect(url(proxy));
        stores.add(store);
        mirrors.add(store.mirror("e/"));
        CompletableFuture<Void> seen = new CompletableFuture<>();
        store.watch(Watch.key("e/1"), event -> seen.complete(null));
        waits.add(seen);
        holds.add(store.lock("job-" + proxy).lockAsync().toCompletableFuture().join());
        stores.add(BalsaStore.connect(url(proxy)));
        waits.add(
            stores.get(stores.size() - 1).lock("job-" + proxy).lockAsync().toCompletableFuture());
      }
      for (Proxy proxy : List.of(Proxy.NGINX, Proxy.HAPROXY)) {
        waits.add(lineWith("bGFzdA==", proxy, "watch", "{'create_request':{'key':'ZS8x'}}"));
        waits.add(lineWith("bGFzdA==", proxy, "election/observe", "{'name':'ZQ=='}"));
      }
      direct.put("l/1", "holder");
      lineWith("TTL", Proxy.HAPROXY, "lease/grant", "{'ID':7,'TTL':600}").join();
      waits.add(lineWith("\"key\"", Proxy.HAPROXY, "lock/lock", "{'name':'bA==','lease':7}"));
      until(() -> mirrors.stream().allMatch(Mirror::isCurrent));

      Await.never(
          "a stream or a wait ends",
          LONGER_THAN_IDLE_TIMEOUTS,
          () ->
              waits.stream().anyMatch(CompletableFuture::isDone)
                  || !mirrors.stream().allMatch(Mirror::isCurrent));
      assertThat(holds).allMatch(Hold::isHeld);
      holds.forEach(Hold::close);
      direct.put("e/1", "last");
      direct.delete("l/1");

      CompletableFuture.allOf(waits.toArray(CompletableFuture[]::new))
          .get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      mirrors.forEach(mirror -> until(() -> mirror.get("e/1").orElseThrow().text().equals("last")));
    } finally {
      stores.forEach(BalsaStore::close);
    }
  }

  /** Calls the etcd gateway, and completes with the first response line that contains the text. */
  private static CompletableFuture<String> lineWith(
      String text, Proxy proxy, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url(proxy) + "/v3/" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return HttpClient.newHttpClient()
        .sendAsync(request, HttpResponse.BodyHandlers.ofLines())
        .thenApplyAsync(
            response ->
                response.body().filter(line -> line.contains(text)).findFirst().orElseThrow(),
            task -> new Thread(task).start());
  }

  /** nginx retires a connection after 1,000 requests. */
  @ParameterizedTest
  @EnumSource
  void everyWriteIsAppliedOnce(Proxy proxy) throws Exception {
    String key = "written/" + proxy;
    ExecutorService threads = Executors.newFixedThreadPool(8);
    try (BalsaStore store = BalsaStore.connect(url(proxy))) {
      Callable<Long> put = () -> store.put(key, "v");
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(4_000, put))) {
        done.get();
      }

      assertThat(store.get(key).orElseThrow().version()).isEqualTo(4_000);
    } finally {
      threads.shutdownNow();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWriteWhoseMemberDiesIsUnknownAndNotRepeated(Failover proxy) {
    String key = "failover/" + proxy;
    try (BalsaStore store = BalsaStore.connect(url(proxy))) {
      assertThatThrownBy(() -> store.put(key, "v")).isInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(() -> store.put(key, "v".repeat(100_000)))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThat(await(member.client().get(key)).version()).isEqualTo(2);

      assertThatThrownBy(() -> store.delete(key)).isInstanceOf(OutcomeUnknownException.class);
      assertThat(await(member.client().get(key))).isNull();
    }
  }

  /** Verifies what the manual says about other HTTP clients. */
  @ParameterizedTest
  @CsvSource({"NGINX, 2", "NGINX_WITHOUT_RETRIES, 1", "HAPROXY, 1", "HAPROXY_RETRYING_READS, 1"})
  void onlyNginxWithItsDefaultsRepeatsAPlainPut(Failover proxy, int applied) {
    String key = "plain/" + proxy;

    Http.send("PUT", url(proxy) + "/v1/kv/" + key, "v");

    assertThat(await(member.client().get(key)).version()).isEqualTo(applied);
  }

  @Test
  void thePageWritesByPost() {
    try (RecordingProxy proxy = new RecordingProxy(vertx, member.port()).repeating();
        Browser browser = Browser.open()) {
      editAndDelete(browser, proxy.url());

      assertThat(writes(proxy)).containsExactly("POST 200", "POST 200");
    }
  }

  /** With a path in proxy_pass, nginx would turn the key a//b in a URL's path into a/b. */
  @Test
  void thePageWritesTheRightKeyBelowAPathPrefix() {
    try (Browser browser = Browser.open()) {
      browser.go(url(Proxy.NGINX) + "/balsa#/keys");
      browser.append("[name=key]", "a//b/../c");
      browser.append("[name=value]", "exact\n");
      browser.awaitField("textarea", "exact");

      assertThat(await(member.client().get("a//b/../c")).text()).isEqualTo("exact");
    }
  }

  private static void editAndDelete(Browser browser, String url) {
    await(member.client().put("edit/one", "a\n"));
    browser.go(url + "/#/keys?prefix=edit/");
    browser.click("one");
    browser.await("edit/one");
    browser.append("textarea", "b\n");
    browser.click("Save");
    browser.await("+ b");
    browser.script("window.confirm = () => true");
    browser.click("Delete");
    until(() -> await(member.client().get("edit/one")) == null);
  }

  private static List<String> writes(RecordingProxy proxy) {
    Supplier<List<String>> writes =
        () ->
            proxy.relayed("/v1/txn").stream()
                .map(each -> each.method() + " " + each.status())
                .toList();
    until(() -> writes.get().stream().filter(each -> each.endsWith("200")).count() >= 2);
    return writes.get();
  }

  @ParameterizedTest
  @EnumSource(names = {"NGINX", "HAPROXY"})
  void aBackupArrivesWhole(Proxy proxy) throws IOException {
    try (BalsaStore store = BalsaStore.connect(url(proxy))) {
      store.put("large", "v".repeat(500_000));

      try (InputStream backup = store.backup()) {
        assertThat(backup.readAllBytes().length).isGreaterThan(500_000);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NGINX", "HAPROXY"})
  void thePageListsAndWatches(Proxy proxy) {
    await(member.client().put("listed-" + proxy, "v"));
    try (Browser browser = Browser.open()) {
      browser.go(url(proxy) + "/#/keys");
      browser.await("listed-" + proxy);

      browser.click("Watch");
      browser.await("Not watching");
      browser.append("[name=prefix]", "page/\n");
      browser.await("Received all changes");
      await(member.client().put("page/a", "through " + proxy));
      browser.await("through " + proxy);
    }
  }
}
