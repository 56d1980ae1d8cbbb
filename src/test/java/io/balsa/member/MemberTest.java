package io.balsa.member;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.BalsaOptionsAccess;
import io.balsa.api.eventbus.RawBus;
import io.balsa.client.GetOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.local.LocalLink;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole life of a member in a Vert.x that goes on after it. */
class MemberTest {
  private static final String DISK_THREAD = "balsa\\..*\\.disk-.*";

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  @Test
  void aClusteredEventBusNeedsAClusteredVertxAndLeavesTheDirectoryAlone() {
    BalsaOptions options = TestMember.small(directory).setEventBus("clustered");
    assertThatThrownBy(() -> await(Balsa.start(vertx, options)))
        .hasRootCauseMessage(
            "event bus: found clustered, but this Vert.x is not clustered: expected local or off"
                + " (setting event-bus), or a Vert.x that was built with a cluster manager");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void showsItsTrafficWithTheOthersUnderTheNamesOfEtcdToo() throws Exception {
    List<TestMember> members =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::small));
    int port = members.get(0).port();

    String other = "=\"" + Long.toHexString(members.get(1).id()) + "\"} ";
    until(
        "the traffic",
        () -> {
          String metrics = Http.get(port, "/metrics").body();
          return metrics.matches("(?s).*\nbalsa_peer_sent_bytes_total\\{member" + other + "[1-9].*")
              && metrics.matches(
                  "(?s).*\netcd_network_peer_sent_bytes_total\\{To" + other + "[1-9].*")
              && metrics.contains("\netcd_network_peer_received_bytes_total{From" + other)
              && metrics.contains("\netcd_network_peer_sent_failures_total{To" + other)
              && metrics.contains(
                  "\netcd_network_snapshot_send_inflights_total{To" + other + "0.0\n");
        });
  }

  @Test
  void givesItsDataDirectoryBackWhenItStops() throws Exception {
    for (int life = 0; life < 3; life++) {
      Member member =
          await(Member.start(vertx, BalsaOptionsAccess.config(TestMember.small(directory))));
      Link link =
          await(LocalLink.open(vertx, member.addresses(), new ApiMemoryUsage(), 7_000, 1_000));
      String expected = life == 0 ? null : "life " + (life - 1);
      Buffer key = Buffer.buffer("k");

      var found = await(link.send(LinkCalls.get(key, new GetOptions())));
      assertThat(found == null ? null : found.text()).isEqualTo(expected);

      await(link.send(LinkCalls.put(key, Buffer.buffer("life " + life), new PutOptions())));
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
        TestMember.start(own, TestMember.options(directory));
        await(own.close());
        until("the thread has ended", () -> !isAlive(DISK_THREAD));
      }
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
    assertThat(uncaught).isEmpty();
  }

  @Test
  void aStartThatWaitsForALeaderEndsWithItsVertx() throws Exception {
    Vertx own = Vertx.vertx();
    BalsaOptions options =
        TestMember.cluster(2, directory, TestMember::options)
            .get(0)
            .setElectionTimeoutMillis(10_000);
    Future<Balsa> started = Balsa.start(own, options);
    until("all but the client port is there", () -> answersOnEventBus(own));

    await(own.close());

    until("the start has ended", started::isComplete);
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
}
