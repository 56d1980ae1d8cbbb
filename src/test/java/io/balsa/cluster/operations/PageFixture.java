package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;

import io.balsa.BalsaOptions;
import io.balsa.client.KeyValue;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a browser, and an empty member with {@code page-writes} behind a proxy. */
abstract class PageFixture {
  static Browser browser;

  @TempVertx Vertx vertx;
  @TempDir Path directory;
  TestMember member;
  PageProxy proxy;

  @BeforeAll
  static void openBrowser() {
    browser = null; // The next line skips the class if no browser is installed.
    browser = Browser.open();
  }

  @AfterAll
  static void closeBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void startMember() {
    start(TestMember.options(directory.resolve("data")).setPageWrites(true));
    browser.resize(1_280, 900);
  }

  @AfterEach
  void stopMember() {
    browser.go("about:blank");
    member.stop();
  }

  void start(BalsaOptions options) {
    member = TestMember.start(vertx, options);
    member.awaitReady();
    proxy = new PageProxy(vertx, member.port(), "", new HttpServerOptions());
  }

  /** Opens a view, such as {@code keys?prefix=a/}, and agrees to all of its questions. */
  void show(String view) {
    browser.go(proxy.url() + "#/" + view);
    browser.script("window.confirm = () => true");
  }

  /** Opens a view like {@link #show}, through a network that can fail. */
  FaultyProxy showThroughNetwork(String view) {
    FaultyProxy network = FaultyProxy.start(vertx, member.port());
    browser.go(network.url() + "/#/" + view);
    browser.script("window.confirm = () => true");
    return network;
  }

  /** Restarts the member with empty data, and fills it before the page can reach it again. */
  void restartEmpty(FaultyProxy network, Runnable fill) {
    network.hangUp();
    member.stop();
    start(member.options().setDataDir(directory.resolve("empty").toString()));
    fill.run();
    network.heal();
  }

  /** Makes the page's further requests wait forever if their path starts with this text. */
  static void stall(String path) {
    browser.script(
        """
        const [real, start] = [fetch, arguments[0]];
        window.fetch = (path, options) => path.startsWith(start) ? new Promise(() => {}) : real(path, options);
        """,
        path);
  }

  long put(String key, String value) {
    return await(member.client().put(key, value)).revision();
  }

  KeyValue get(String key) {
    return await(member.client().get(key));
  }

  /** Grants a lease that outlasts the test, and returns its ID. */
  String grant() {
    return Http.grantLease(member.url());
  }

  /** Writes a key over HTTP, where the key is spelt as in a URL. */
  void putLeased(String key, String value, String lease) {
    Http.send("PUT", member.url() + "/v1/kv/" + key + "?lease=" + lease, value);
  }

  static void times(int count, IntFunction<Future<?>> call) {
    await(Future.all(IntStream.range(0, count).mapToObj(call).toList()));
  }
}
