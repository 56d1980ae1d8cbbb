package app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Watch;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What every application checks; SampleApplications copies this file into each. It needs only
 * java.base, so it adds no module that Balsa might be missing.
 */
public final class Checks {
  private static final int WAIT_SECONDS = 60;
  private static final Pattern LINK = Pattern.compile("\"(page/|\\./)([\\w.]+)\"");

  private Checks() {}

  /** On the free ports that the test has chosen. */
  public static MemberSettings settings() {
    return new MemberSettings()
        .listenClientUrls(System.getProperty("client.url"))
        .listenPeerUrl(System.getProperty("peer.url"));
  }

  /** Puts, watches and locks, in process and over HTTP, and reads what the member serves. */
  public static void member(BalsaMember balsa) throws Exception {
    String url = System.getProperty("client.url");
    String name = balsa.status().name();
    store(balsa, name + "-embedded");
    try (BalsaStore client = BalsaStore.connect(url)) {
      store(client, name + "-remote");
    }
    String key = Base64.getEncoder().encodeToString((name + "-embedded").getBytes(UTF_8));
    expect(fetch(url + "/v3/kv/range", "{\"key\":\"" + key + "\"}"), "\"value\":\"aGVsbG8=\"");
    await(() -> get(url + "/metrics"), "(?m)^balsa_has_leader\\S* 1");
    page(url);
  }

  private static void store(BalsaStore balsa, String key) throws Exception {
    var seen = new CompletableFuture<String>();
    try (var watch =
        balsa.watch(Watch.key(key), event -> seen.complete(event.changes().get(0).item().text()))) {
      balsa.put(key, "hello");
      expect(seen.get(WAIT_SECONDS, TimeUnit.SECONDS), "^hello$");
    }
    lock(balsa, balsa.lock(key), key);
  }

  /** The lock excludes other threads, and has a key in the store exactly while it is held. */
  public static void lock(BalsaStore balsa, Lock lock, String name) throws Exception {
    Callable<Long> keys =
        () -> balsa.list("balsa/").stream().filter(item -> item.key().contains(name)).count();
    lock.lock();
    try {
      expect(keys.call(), "^1$");
      expect(CompletableFuture.supplyAsync(lock::tryLock).get(), "false");
    } finally {
      lock.unlock();
    }
    expect(keys.call(), "^0$");
  }

  /** Follows the page's links and imports, as a browser does. */
  private static void page(String url) throws IOException {
    var files = new HashSet<String>();
    var unread = new ArrayDeque<>(List.of("/"));
    while (!unread.isEmpty()) {
      LINK.matcher(get(url + unread.remove()))
          .results()
          .map(link -> "/page/" + link.group(2))
          .filter(files::add)
          .forEach(unread::add);
    }
    expect(files, "/page/charts\\.js");
    expect(get(url + "/page/uplot.js"), "uPlot");
  }

  /** Spring Boot's actuator shows Balsa's health and metrics. */
  public static void actuator(String url) throws Exception {
    expect(get(url + "/actuator/health/balsa"), "\"status\":\"UP\"");
    await(() -> get(url + "/actuator/metrics/balsa.revision"), "\"value\":[1-9]");
  }

  /** Makes a blocking call on this thread; returns "served", or why it was refused. */
  public static String blockingCall(BalsaStore balsa) {
    try {
      balsa.get("any");
      return "served";
    } catch (IllegalStateException e) {
      return e.getMessage();
    }
  }

  /**
   * Call this last. It reports success only if the JVM then shuts down because no thread is left,
   * and not because some thread calls {@code System.exit}.
   */
  public static void passed() {
    Runnable report =
        () -> {
          boolean isExit =
              Thread.getAllStackTraces().values().stream()
                  .flatMap(Stream::of)
                  .anyMatch(frame -> frame.toString().contains("java.lang.Runtime.exit("));
          System.out.println(isExit ? "System.exit was called" : "passed, and ended by itself");
        };
    Runtime.getRuntime().addShutdownHook(new Thread(report));
  }

  public static String get(String url) throws IOException {
    return fetch(url, null);
  }

  /** A POST if there is a body. Throws unless the status is a success. */
  private static String fetch(String url, String body) throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setReadTimeout(WAIT_SECONDS * 1000);
    connection.setRequestProperty("Accept", "*/*");
    // Reactor Netty 1.2 stops reading a keep-alive connection when a request that it had queued
    // completes synchronously (reactor/reactor-netty#4361).
    connection.setRequestProperty("Connection", "close");
    if (body != null) {
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(UTF_8));
    }
    if (connection.getResponseCode() >= 400 && connection.getErrorStream() != null) {
      throw new IOException(
          url + ": " + new String(connection.getErrorStream().readAllBytes(), UTF_8));
    }
    try (InputStream response = connection.getInputStream()) {
      return new String(response.readAllBytes(), UTF_8);
    }
  }

  public static void expect(Object found, String regex) {
    if (!contains(found, regex)) {
      throw new AssertionError("expected " + regex + ", found " + found);
    }
  }

  /** Polls until the probe's result contains a match. */
  public static void await(Callable<?> probe, String regex) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    Object found = probe.call();
    while (!contains(found, regex) && System.nanoTime() - deadline < 0) {
      Thread.sleep(50);
      found = probe.call();
    }
    expect(found, regex);
  }

  private static boolean contains(Object found, String regex) {
    return Pattern.compile(regex).matcher(found.toString()).find();
  }
}
