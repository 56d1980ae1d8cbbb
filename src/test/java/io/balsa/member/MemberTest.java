package io.balsa.member;

import static io.balsa.verticle.TestPeer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.link.Link;
import io.balsa.client.link.LocalLink;
import io.balsa.cluster.Ports;
import io.balsa.config.MemberConfig;
import io.balsa.verticle.RawBus;
import io.balsa.verticle.TestConfigs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole life of a member in a Vert.x that goes on after it. */
class MemberTest {
  private static final String DISK_THREAD = "balsa\\..*\\.disk-.*";

  private final Vertx vertx = Vertx.vertx();
  private final List<Future<Member>> members = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @Test
  void aClusteredEventBusNeedsAClusteredVertxAndLeavesTheDirectoryAlone() {
    MemberConfig config = TestConfigs.solo(directory, MemberConfig.EventBus.CLUSTERED);
    assertThatThrownBy(() -> await(Member.start(vertx, config)))
        .hasRootCauseMessage(
            "event bus: found clustered, but this Vert.x is not clustered: expected local or off"
                + " (--event-bus), or a Vert.x that was built with a cluster manager");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void showsItsTrafficWithTheOthersUnderTheNamesOfEtcdToo() throws Exception {
    for (MemberConfig config :
        TestConfigs.cluster(2, directory.resolve("two"), MemberConfig.EventBus.OFF)) {
      members.add(Member.start(vertx, config));
    }
    int port = await(members.get(0)).clientPorts().get(0);
    await(members.get(1));

    String other = "=\"b2\"} ";
    eventually(
        "the traffic",
        () -> {
          String metrics = metrics(port);
          return metrics.matches("(?s).*\nbalsa_peer_sent_bytes_total\\{member" + other + "[1-9].*")
              && metrics.matches(
                  "(?s).*\netcd_network_peer_sent_bytes_total\\{To" + other + "[1-9].*")
              && metrics.contains("\netcd_network_peer_received_bytes_total{From" + other)
              && metrics.contains("\netcd_network_peer_sent_failures_total{To" + other)
              && metrics.contains(
                  "\netcd_network_snapshot_send_inflights_total{To" + other + "0.0\n");
        });
  }

  private static String metrics(int port) {
    try {
      URI uri = URI.create("http://127.0.0.1:" + port + "/metrics");
      return HttpClient.newHttpClient()
          .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
          .body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void givesItsDataDirectoryBackWhenItStops() throws Exception {
    for (int life = 0; life < 3; life++) {
      Member member =
          await(Member.start(vertx, TestConfigs.solo(directory, MemberConfig.EventBus.OFF)));
      Link link = await(LocalLink.open(vertx, member.addresses(), 7_000, 1_000));
      String expected = life == 0 ? null : "life " + (life - 1);
      Buffer key = Buffer.buffer("k");

      var found = await(link.get(key, new GetOptions()));
      assertThat(found == null ? null : found.text()).isEqualTo(expected);

      await(link.put(key, Buffer.buffer("life " + life), new PutOptions(), null));
      await(link.close());
      await(member.stop());
    }
  }

  @Test
  void leavesNothingForItsDiskThreadWhenVertxCloses() throws Exception {
    Queue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          if (thread.getName().matches(DISK_THREAD)) { // Those of other tests may still end.
            uncaught.add(failure);
          }
        });
    try {
      for (int life = 0; life < 3; life++) {
        Vertx own = Vertx.vertx();
        await(
            Balsa.start(
                own,
                new BalsaOptions()
                    .setDataDir(directory.toString())
                    .setListenClientUrls(List.of("http://127.0.0.1:" + Ports.free()))
                    .setListenPeerUrl("http://127.0.0.1:" + Ports.free())));
        await(own.close());
        eventually("the thread has ended", () -> !isAlive(DISK_THREAD));
      }
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
    assertThat(uncaught).isEmpty();
  }

  @Test
  void aStartThatWaitsForALeaderEndsWithItsVertx() throws Exception {
    Vertx own = Vertx.vertx();
    int port = Ports.free();
    BalsaOptions options =
        new BalsaOptions()
            .setName("n1")
            .setDataDir(directory.toString())
            .setListenClientUrls(List.of("http://127.0.0.1:" + Ports.free()))
            .setListenPeerUrl("http://127.0.0.1:" + port)
            .setElectionTimeoutMillis(10_000)
            .setInitialCluster(
                "n1=http://127.0.0.1:" + port + ",n2=http://127.0.0.1:" + Ports.free());
    Future<Balsa> started = Balsa.start(own, options);
    eventually("all but the client port is there", () -> answersOnEventBus(own));

    await(own.close());

    eventually("the start has ended", started::isComplete);
  }

  private static boolean answersOnEventBus(Vertx vertx) {
    JsonObject key = new JsonObject().put("key", "k").put("consistency", "serializable");
    try {
      new RawBus(vertx).kv("get", key);
      return true;
    } catch (Exception e) {
      return false;
    }
  }

  private static boolean isAlive(String thread) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(each -> each.getName().matches(thread));
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
