package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.BalsaOptions;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How an embedded member starts and ends. */
class BalsaMemberTest {
  @TempVertx static Vertx vertx;
  @TempDir Path directory;

  @Test
  void closingReleasesEverythingAndARestartFindsTheData() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    MemberSettings settings = Stores.settings(directory);
    BalsaMember member = BalsaMember.start(settings);
    done(member.putAsync("k", "v"));
    Mirror mirror = member.mirror("");

    member.close();
    member.close();

    done(mirror.ended());
    awaitThreadsEnd(before);
    assertThat(member.ended().toCompletableFuture()).isNotDone();
    assertThat(member.isEnded()).isFalse();
    BalsaMember again = done(BalsaMember.startAsync(settings));
    assertThat(again.get("k")).map(Item::text).contains("v");
    done(again.closeAsync());
  }

  @Test
  void aFailedStartNamesTheCauseAndLeavesNoThread() throws IOException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      MemberSettings settings =
          Stores.settings(directory).listenClientUrls("http://127.0.0.1:" + taken.getLocalPort());

      assertThatThrownBy(() -> BalsaMember.start(settings))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("" + taken.getLocalPort());
      assertThat(failure(BalsaMember.startAsync(settings.set("snapshot-count", "many"))))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("snapshotCount", "many");
    }
    assertThatThrownBy(() -> BalsaStore.connect("ftp://127.0.0.1"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("ftp://127.0.0.1");

    awaitThreadsEnd(before);
  }

  @Test
  void anInterruptEndsAStartThatWaitsForItsCluster() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    String peerUrl = Ports.freeUrl();
    MemberSettings settings =
        Stores.settings(directory)
            .name("n2")
            .listenPeerUrl(peerUrl)
            .initialCluster("n1=" + Ports.freeUrl() + ",n2=" + peerUrl)
            .set("initial-cluster-state", "existing");
    Stores.Running<BalsaMember> start = Stores.run(() -> BalsaMember.start(settings));
    Await.until("the data directory", () -> directory.toFile().list().length > 0);

    start.thread().interrupt();

    assertThat(failure(start.result())).hasMessage("the thread was interrupted");
    awaitThreadsEnd(before);
    BalsaMember.start(Stores.settings(directory)).close();
  }

  @Test
  void settingsTakeEverySpellingAndTheLastValue() {
    MemberSettings settings =
        new MemberSettings()
            .set("electionTimeoutMillis", 1)
            .set("election-timeout", Duration.ofSeconds(2))
            .set("--founders", List.of("a", "b"))
            .set("cors", new String[] {"x", "y"})
            .set("preVote", false);

    assertThat(settings.options().toJson().getMap())
        .isEqualTo(
            Map.of(
                "electionTimeout", "2000ms", "founders", "a,b", "cors", "x,y", "preVote", "false"));
    assertThatThrownBy(() -> settings.set("data-dri", "d"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("did you mean dataDir?");
  }

  @Test
  void aRemovedMemberEndsWithItsLocksAndWatches() {
    List<BalsaOptions> founders = TestMember.cluster(3, directory, TestMember::small);
    MemberSettings settings = new MemberSettings();
    founders
        .get(2)
        .toJson()
        .forEach(option -> settings.set(option.getKey(), plain(option.getValue())));
    CompletionStage<BalsaMember> third = BalsaMember.startAsync(settings);
    List<TestMember> others = TestMember.start(vertx, founders.subList(0, 2));
    BalsaMember member = done(third);
    Hold hold = done(member.lock("held").lockAsync());
    Subscription watch = member.watch(Watch.prefix(""), event -> {});

    others.get(0).client().admin().removeMember("n3", true);

    done(member.ended());
    assertThat(member.isEnded()).isTrue();
    assertThat(done(hold.lost())).hasMessageContaining("removed from its cluster");
    assertThat(failure(watch.ended())).hasMessageContaining("removed from its cluster");
    assertThatThrownBy(() -> member.get("k")).hasMessageContaining("removed from its cluster");
    hold.close();
    member.close();
    others.forEach(TestMember::stop);
  }

  private static Object plain(Object value) {
    return value instanceof JsonArray list ? list.stream().toList() : value;
  }

  private static void awaitThreadsEnd(Set<Thread> before) {
    Await.until(
        "the end of the member's threads",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .noneMatch(thread -> thread.getName().matches("(balsa|vert).*")));
  }
}
