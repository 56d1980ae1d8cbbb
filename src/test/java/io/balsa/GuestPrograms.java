package io.balsa;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.MemberSettings;
import io.balsa.junit5.BalsaExtension;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

/** The applications of {@link GuestTest}. They use nothing of the tests' libraries. */
public final class GuestPrograms {
  private GuestPrograms() {}

  /** Calls the entry points that its arguments name, and prints how each one fails. */
  static final class EntryPoints {
    private static Vertx vertx;

    public static void main(String[] names) {
      for (String name : names) {
        try {
          call(name);
          System.out.println(name + ": accepted");
        } catch (CompletionException e) {
          System.out.println(name + ": " + e.getCause());
        } catch (RuntimeException | LinkageError e) {
          System.out.println(name + ": " + e);
        }
      }
      System.exit(0);
    }

    private static void call(String name) {
      switch (name) {
        case "start" -> join(Balsa.start(vertx(), new BalsaOptions()));
        case "verticle" -> join(vertx().deployVerticle("io.balsa.BalsaVerticle"));
        case "rxStart" ->
            io.balsa.rxjava3.Balsa.rxStart(
                    io.vertx.rxjava3.core.Vertx.newInstance(vertx()), new BalsaOptions())
                .blockingGet();
        case "extension" -> new BalsaExtension().resolveParameter(null, null);
        case "jdkStart" -> BalsaMember.start();
        case "hazelcast" ->
            BalsaMember.start(
                new MemberSettings()
                    .set("discovery", "hazelcast")
                    .set("founders", "default")
                    .set("hazelcastMembers", "127.0.0.1:1"));
        case "create" -> BalsaClient.create(vertx(), new BalsaClientOptions());
        case "onEventBus" -> BalsaClient.onEventBus(vertx(), 1_000);
        case "jdkConnect" -> BalsaStore.connect();
        default -> throw new IllegalArgumentException(name);
      }
    }

    private static Vertx vertx() {
      if (vertx == null) {
        vertx = Vertx.vertx();
      }
      return vertx;
    }

    private static void join(Future<?> future) {
      future.toCompletionStage().toCompletableFuture().join();
    }
  }

  /** Uses the member at a URL. */
  public static final class Client {
    public static void main(String[] arguments) {
      try (BalsaStore store = BalsaStore.connect(arguments[0])) {
        use(store);
      }
    }

    private static void use(BalsaStore store) {
      FencedLock lock = store.lock("guest");
      lock.lock();
      store.put("guest", "welcome");
      lock.unlock();
      System.out.println("read " + store.get("guest").orElseThrow().text());
    }
  }

  /** Works like a {@link Client}, and reads once more when its standard input has ended. */
  static final class PatientClient {
    public static void main(String[] arguments) throws IOException {
      try (BalsaStore store = BalsaStore.connect(arguments[0])) {
        Client.use(store);
        System.in.readAllBytes();
        System.out.println("read again " + store.get("guest").orElseThrow().text());
      }
    }
  }

  /**
   * Lets timed waits for the member at a URL expire in a virtual-thread verticle, and prints
   * whether the verticle goes on after their futures have completed.
   */
  static final class ExpiredWaits {
    public static void main(String[] arguments) {
      Vertx vertx = Vertx.vertx();
      BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(arguments[0]));
      try {
        vertx
            .deployVerticle(
                _ -> waitInVain(BalsaClient.create(vertx, options)),
                new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
            .await(40, TimeUnit.SECONDS);
      } catch (TimeoutException | RuntimeException e) {
        System.out.println("stalled: " + e);
      }
      System.exit(0);
    }

    private static Future<?> waitInVain(BalsaClient client) {
      BalsaLock held = client.lock("guest").await();
      client.latch("guest").trySet(1).await();
      Future<Void> opened = client.latch("guest").await();
      List<Future<?>> waits =
          List.of(
              client.withLock("guest", _ -> Future.succeededFuture()),
              client.lock("guest").map("derived"),
              held.ended(),
              held.ended().compose(Future::succeededFuture),
              opened,
              opened.timeout(1, TimeUnit.HOURS).map("derived"));
      for (Future<?> wait : waits) {
        try {
          System.out.println("got " + wait.await(1, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
          System.out.println("expired");
        }
      }
      held.unlock().await();
      client.latch("guest").countDown().await();
      Future.join(waits).otherwiseEmpty().await();
      return client.put("guest", "welcome").onSuccess(_ -> System.out.println("goes on"));
    }
  }

  /** Starts a member with Hazelcast, and prints the loggers that write to java.util.logging. */
  static final class WithHazelcast {
    public static void main(String[] arguments) {
      Logger.getLogger("")
          .addHandler(
              new StreamHandler() {
                @Override
                public synchronized void publish(LogRecord line) {
                  System.out.println(line.getLoggerName());
                }
              });
      BalsaMember.start(
              new MemberSettings()
                  .dataDir(Path.of(arguments[0]))
                  .listenClientUrls("none")
                  .listenPeerUrl(arguments[1])
                  .set("discovery", "hazelcast")
                  .set("founders", "default")
                  .set("hazelcastPort", arguments[2])
                  .set("hazelcastMembers", "127.0.0.1:" + arguments[2]))
          .close();
    }
  }

  /** Uses one way into a {@link Member} after the other, and loads a class to mark each. */
  static final class FirstUse {
    record Embedded() {}

    record OverHttp() {}

    public static void main(String[] arguments) throws IOException {
      try (BalsaMember member = Member.start(arguments)) {
        Client.use(member);
        System.out.println(Embedded.class);
        Member.fetch(arguments[1] + "/v1/kv/guest", null);
        Member.fetch(arguments[1] + "/metrics", null);
        System.out.println(OverHttp.class);
        Member.fetch(arguments[1] + "/v3/kv/range", "{\"key\":\"Z3Vlc3Q=\"}");
      }
    }
  }

  /** Starts and stops two members, after Vert.x has looked for a logger. */
  static final class TwoStarts {
    public static void main(String[] arguments) {
      Vertx.vertx().close().await();
      BalsaMember.startTemporary().close();
      BalsaMember.startTemporary().close();
    }
  }

  /** Calls a {@link Member} with the JDK's client, which offers HTTP/2 in every request. */
  static final class JdkHttpClient {
    public static void main(String[] arguments) throws IOException, InterruptedException {
      try (BalsaMember member = Member.start(arguments)) {
        Client.use(member);
        HttpClient client = HttpClient.newHttpClient();
        URI key = URI.create(arguments[1] + "/v1/kv/guest");
        HttpRequest put =
            HttpRequest.newBuilder(key).PUT(HttpRequest.BodyPublishers.ofString("again")).build();
        HttpRequest get = HttpRequest.newBuilder(key).build();
        for (HttpRequest request : new HttpRequest[] {put, get, put, get}) {
          int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
          System.out.println(request.method() + " " + status);
        }
      }
    }
  }

  /** Runs a member with a data directory, a client URL and a peer URL, and prints its metrics. */
  public static final class Member {
    public static void main(String[] arguments) throws IOException {
      try (BalsaMember member = start(arguments)) {
        Client.use(member);
        Client.main(new String[] {arguments[1]});
        System.out.println(fetch(arguments[1] + "/v3/kv/range", "{\"key\":\"Z3Vlc3Q=\"}"));
        fetch(arguments[1] + "/page/uplot.css", null);
        System.out.print(fetch(arguments[1] + "/metrics", null));
      }
    }

    private static BalsaMember start(String[] arguments) {
      return BalsaMember.start(
          new MemberSettings()
              .dataDir(Path.of(arguments[0]))
              .listenClientUrls(arguments[1])
              .listenPeerUrl(arguments[2])
              .set("heartbeatInterval", 20));
    }

    /** Posts if there is a body. */
    private static String fetch(String url, String body) throws IOException {
      URLConnection connection = URI.create(url).toURL().openConnection();
      if (body != null) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream response = connection.getInputStream()) {
        return new String(response.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
  }
}
