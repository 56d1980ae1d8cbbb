package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.engine.MemberInfo;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.verticle.peer.PeerDirectory;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands on a cluster with manual membership in which only n1 has a client port. */
@Tag("extended")
class NoClientPortTest {
  private static final List<String> NONE = List.of("none");
  private static final Pattern AILING = Pattern.compile("n[23] (is|hangs)");

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private List<TestMember> members;
  private TestMember first;

  @BeforeEach
  void found() {
    List<BalsaOptions> founders =
        TestMember.cluster(
            3, directory, data -> TestMember.small(data).setElectionTimeoutMillis(1_000));
    founders.stream().skip(1).forEach(each -> each.setListenClientUrls(NONE));
    members = TestMember.start(vertx, founders);
    first = members.get(0);
    until(() -> portless().equals(List.of("n2", "n3")));
  }

  private List<String> portless() {
    return members(Http.get(first.port(), "/v1/members").body())
        .filter(member -> !member.getBoolean("clientPort", true))
        .filter(member -> member.getJsonArray("clientUrls").isEmpty())
        .map(member -> member.getString("name"))
        .sorted()
        .toList();
  }

  private static Stream<JsonObject> members(String answer) {
    return new JsonObject(answer)
        .getJsonArray("members", new JsonArray()).stream().map(JsonObject.class::cast);
  }

  private Console run(String command) {
    return Console.run(command, "--endpoints", first.url());
  }

  @Test
  void theyAreListedWithoutUrlsAndAskedThroughTheirPeers() {
    assertThat(members.get(1).balsa().clientPorts()).isEmpty();
    await(members.get(1).client().put("key", "value"));
    byte[] all = "{}".getBytes(StandardCharsets.UTF_8);
    try (RawHttp etcd = new RawHttp(first.port())) {
      assertThat(members(etcd.send("POST", "/v3/cluster/member/list", all).text()))
          .filteredOn(member -> member.containsKey("clientURLs"))
          .extracting(member -> member.getString("name"))
          .containsExactly("n1");
    }
    until("all report their status", () -> run("status").exitCode() == 0);
    // A status shows the peer links as of up to a second ago, when the peers may not have been
    // listening yet.
    until("doctor finds both well", () -> !AILING.matcher(run("doctor").out()).find());

    members.get(2).stop();

    assertThat(run("status").out()).contains("\nn3: ").doesNotContain("not started");
    until("n3 is found down", () -> run("doctor").out().contains("n3 is down"));
  }

  @Test
  void oneCanJoinButAnEmptiedOneCannotComeBack() {
    String peerUrl = Ports.freeUrl();
    String added = JsonObject.of("name", "n4", "peerUrls", List.of(peerUrl)).encode();
    until(() -> Http.send("POST", first.url() + "/v1/members", added).statusCode() / 100 == 2);
    BalsaOptions joining =
        TestMember.small(directory.resolve("n4"))
            .setName("n4")
            .setListenClientUrls(NONE)
            .setListenPeerUrl(peerUrl)
            .setInitialClusterState("existing")
            .setInitialCluster(
                first.options().toJson().getString("initialCluster") + ",n4=" + peerUrl);
    TestMember fourth = TestMember.start(vertx, joining);
    until(() -> portless().contains("n4"));
    fourth.stop();

    // Members of earlier releases know no other sign that a member has run.
    PeerDirectory peers = new PeerDirectory(vertx, Optional.empty(), 30_000);
    assertThat(await(peers.describe(first.config().advertisePeerUrls().get(0))).members())
        .hasSize(4)
        .filteredOn(member -> !member.name().equals("n1"))
        .extracting(MemberInfo::clientUrls)
        .containsOnly(List.of("(none)"));
    joining.setDataDir(directory.resolve("empty").toString());
    assertThat(failure(Balsa.start(vertx, joining)))
        .hasMessageContaining("has been running before");
  }
}
