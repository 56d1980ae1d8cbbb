package io.balsa.verticle.peer;

import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.TestPeer.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RaftInput;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestKeys;
import io.vertx.core.Vertx;
import io.vertx.core.net.PfxOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerTlsTest {
  @TempVertx private Vertx vertx;

  @TempDir static Path keys;

  @BeforeAll
  static void makeKeys() throws Exception {
    TestKeys.make(keys, "members");
    TestKeys.make(keys, "stranger");
  }

  @Test
  void deliversWhereBothSidesProveThemselves() {
    TestPeer one = TestPeer.start(vertx, TestPeer.withTls(tls("members"), TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, TestPeer.withTls(tls("members"), TestPeer.options(2)));

    one.knows(Map.of(2L, List.of("https://127.0.0.1:" + two.port())));
    one.send(heartbeat(1, 2, 1));

    until("delivered", () -> two.received().equals(List.of(heartbeat(1, 2, 1))));
  }

  /** By this code, {@code doctor} recognizes members that disagree on TLS. */
  @Test
  void aMemberWithoutTlsReportsThatItsPeerHungUp() {
    TestPeer plain = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, TestPeer.withTls(tls("members"), TestPeer.options(2)));

    plain.knows(two);
    plain.send(heartbeat(1, 2, 1));

    until(
        "the link has the code hung-up",
        () -> plain.allStats().stream().anyMatch(link -> link.troubleCode().equals("hung-up")));
    assertThat(two.received()).isEmpty();
  }

  @Test
  @Tag("extended")
  void letsNoStrangerIn() {
    TestPeer two = TestPeer.start(vertx, TestPeer.withTls(tls("members"), TestPeer.options(2)));
    PeerOptions.Tls trusting = new PeerOptions.Tls(store("stranger"), store("members"), true);
    TestPeer stranger = TestPeer.start(vertx, TestPeer.withTls(trusting, TestPeer.options(1)));
    TestPeer plain = TestPeer.start(vertx, TestPeer.stallAfter(300, TestPeer.options(3)));

    stranger.knows(Map.of(2L, List.of("https://127.0.0.1:" + two.port())));
    plain.knows(two);

    until(
        "both gave up more than once",
        () -> {
          stranger.send(heartbeat(1, 2, 1));
          plain.send(heartbeat(3, 2, 1));
          return stranger.count(new RaftInput.Unreachable(2)) > 2
              && plain.count(new RaftInput.Unreachable(2)) > 2;
        });
    assertThat(two.received()).isEmpty();
    assertThat(stranger.isConnected(two)).isFalse();
    assertThat(plain.isConnected(two)).isFalse();
  }

  @Test
  @Tag("extended")
  void dialsNoPlainUrlFromDiscoveryOnceTheLogHasHttps() {
    TestPeer one = TestPeer.start(vertx, TestPeer.withTls(tls("members"), TestPeer.options(1)));
    TestPeer posing = TestPeer.start(vertx, 2);
    one.knows(Map.of(2L, List.of("https://127.0.0.1:" + Ports.free())));

    one.sees(Map.of("n2", List.of(posing.url())));

    until(
        "many attempts have failed",
        () -> {
          one.send(heartbeat(1, 2, 1));
          return one.count(new RaftInput.Unreachable(2)) > 20 || posing.receivedCount() > 0;
        });
    assertThat(posing.received()).isEmpty();
  }

  private static PeerOptions.Tls tls(String name) {
    return new PeerOptions.Tls(store(name), store(name), true);
  }

  private static PfxOptions store(String name) {
    return new PfxOptions().setPath(keys.resolve(name).toString()).setPassword(TestKeys.PASSWORD);
  }
}
