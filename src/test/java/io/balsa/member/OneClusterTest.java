package io.balsa.member;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.data.Endpoint;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestMember;
import io.balsa.net.ListenAddresses;
import io.balsa.verticle.peer.PeerDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that members with a static initial member list stay one cluster when their disks or
 * addresses change. The tests use real sockets and files.
 */
@Tag("extended")
class OneClusterTest {
  @TempDir Path directory;
  @TempVertx private Vertx vertx;

  private final Map<String, String> peerUrls = new TreeMap<>();
  private Consumer<BalsaOptions> settings = options -> {};

  OneClusterTest() {
    List.of("n1", "n2", "n3").forEach(name -> peerUrls.put(name, Ports.freeUrl()));
  }

  private BalsaOptions options(String name) {
    BalsaOptions options =
        TestMember.small(directory.resolve(name))
            .setName(name)
            .setListenPeerUrl(peerUrls.get(name))
            .setInitialCluster(
                peerUrls.entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining(",")));
    settings.accept(options);
    return options;
  }

  private List<TestMember> start(String... names) {
    return TestMember.start(vertx, Stream.of(names).map(this::options).toList());
  }

  private List<TestMember> serving(String... names) {
    List<TestMember> members = start(names);
    members.forEach(TestMember::awaitReady);
    return members;
  }

  /** Returns the message with which a member fails to start, or stops by itself soon after. */
  private static String end(Vertx vertx, BalsaOptions options) {
    return failure(Balsa.start(vertx, options).compose(Balsa::ended)).getMessage();
  }

  private String end(String name) {
    return end(vertx, options(name));
  }

  private static void put(TestMember member, String key) {
    until("a put", () -> Http.send("PUT", member.url() + "/v1/kv/" + key, "").statusCode() == 200);
  }

  private static boolean has(TestMember member, String key) {
    return await(member.client().get(key)) != null;
  }

  private static String status(TestMember member) {
    return Http.get(member.port(), "/v1/status").body();
  }

  private void wipe(String name) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
        try {
          Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
        } catch (NoSuchFileException e) {
          assertThat(file.toString()).as("only a draft may vanish").contains("tmp");
        }
      }
    }
  }

  @Test
  void growingByTheListOfFoundersIsRefusedAlsoWhileTheFirstIsDownAndTheAdviceWorks() {
    TestMember alone =
        TestMember.start(vertx, options("n1").setInitialCluster("n1=" + peerUrls.get("n1")));
    put(alone, "billed");

    assertThat(end("n2")).contains("founding would start a second cluster", "add n2 to it");
    alone.stop();
    assertThat(end("n2")).contains("an earlier start");

    TestMember n1 = serving("n1").get(0);
    String n2 = "{\"name\":\"n2\",\"peerUrls\":[\"" + peerUrls.get("n2") + "\"],\"learner\":true}";
    assertThat(Http.send("POST", n1.url() + "/v1/members", n2).statusCode()).isLessThan(300);
    settings = options -> options.setInitialClusterState("existing");
    assertThat(has(start("n2").get(0), "billed")).isTrue();
  }

  @Test
  void aFounderThatBeganWhileTheFirstWasDownEndsWhenItReturns() {
    TestMember.start(vertx, options("n1").setInitialCluster("n1=" + peerUrls.get("n1"))).stop();
    TestMember n2 = start("n2").get(0);

    start("n1");

    assertThat(failure(n2.balsa().ended())).hasMessageContaining("which was founded earlier");
  }

  @Test
  void aFounderWaitsWhileAPeerHasItsPortButDoesNotAnswer() throws IOException {
    Future<Balsa> started;
    try (LogLines log = LogLines.of(Member.class.getPackage());
        ServerSocket mute = new ServerSocket()) {
      mute.bind(
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), URI.create(peerUrls.get("n3")).getPort()));
      started = Balsa.start(vertx, options("n1"));
      until("it waits", () -> log.count("INFO", "waiting for founder=n3") > 0);
      assertThat(started.isComplete()).isFalse();
    }
    await(started);
  }

  @Test
  void aMemberThatIsStillReadingItsDirectoryIsSlowAndNotAbsent() throws IOException {
    String url = peerUrls.get("n1");
    PeerDirectory peers = new PeerDirectory(vertx, Optional.empty(), 2_000);
    Supplier<PeerAnswer.Cause> silence =
        () -> ((PeerAnswer.None) await(peers.ask(url, new PeerQuestion.Describe()))).cause();

    try (ListenAddresses starting =
        ListenAddresses.take("n1", List.of(Endpoint.parse(url).orElseThrow()))) {
      starting.occupyLast(1);
      assertThat(silence.get()).isEqualTo(PeerAnswer.Cause.SLOW);
    }
    assertThat(silence.get()).isEqualTo(PeerAnswer.Cause.ABSENT);
  }

  @Test
  void twoFoundingsNeverMixAndAllSaySo() throws IOException {
    List<TestMember> first = serving("n1", "n2");
    put(first.get(0), "old");
    first.forEach(TestMember::stop);
    wipe("n2");
    List<TestMember> second = serving("n2", "n3");
    put(second.get(0), "young");

    TestMember returned = start("n1").get(0);

    for (TestMember member : List.of(returned, second.get(0), second.get(1))) {
      until("a warning", () -> status(member).contains("\"foreign-cluster\""));
    }
    put(second.get(1), "later");
    assertThat(has(second.get(1), "old")).isFalse();
    assertThat(Http.get(returned.port(), "/v1/kv/old?consistency=serializable").statusCode())
        .isEqualTo(200);
    assertThat(Http.get(returned.port(), "/readyz").statusCode()).isEqualTo(503);
  }

  @Test
  void anEmptiedMemberThatWasRefusedFoundsNothingWhenTheSurvivorIsStopped() throws IOException {
    List<TestMember> all = serving("n1", "n2", "n3");
    all.subList(1, 3).forEach(TestMember::stop);
    wipe("n2");
    assertThat(end("n2")).contains("has been running before");

    all.get(0).stop();

    assertThat(end("n2")).contains("an earlier start");
  }

  @Test
  void anOldCopyIsFoundWithoutALeaderAndNeverStartsAgain() throws IOException {
    List<TestMember> all = serving("n1", "n2", "n3");
    all.get(2).stop();
    all.get(1).stop();
    copy("n2", "old");
    TestMember newer = serving("n2").get(0);
    put(newer, "paid");
    newer.stop();
    all.get(0).stop();
    TestMember witness = start("n1").get(0);
    BalsaOptions old = options("n2").setDataDir(directory.resolve("old").toString());

    assertThat(end(vertx, old)).contains("its data directory is an old copy", "1. remove it");
    witness.stop();
    assertThat(end(vertx, old)).contains("must never vote again");

    assertThat(has(serving("n1", "n2").get(1), "paid")).as("the newer directory").isTrue();
  }

  @Test
  void aCloneOfARunningMemberEndsAndTheOriginalGoesOn() throws IOException {
    List<TestMember> all = serving("n1", "n2", "n3");
    until(
        "all are connected",
        () -> all.stream().allMatch(each -> status(each).contains("\"failuresTolerated\":1")));
    copy("n2", "clone");
    peerUrls.put("n2", Ports.freeUrl());

    Vertx other = Vertx.vertx();
    try {
      assertThat(end(other, options("n2").setDataDir(directory.resolve("clone").toString())))
          .contains("is running in another process");
    } finally {
      await(other.close());
    }

    all.get(2).stop();
    put(all.get(1), "after");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it does not delete open files")
  void aMemberWhoseDirectoryIsDeletedEnds() throws IOException {
    TestMember alone = TestMember.start(vertx, TestMember.small(directory.resolve("alone")));
    put(alone, "key");

    Files.move(directory.resolve("alone"), directory.resolve("gone"));

    assertThat(failure(alone.balsa().ended())).hasMessageContaining("was deleted or moved");
  }

  @Test
  void membersFindEachOtherWhenAllAddressesAndThenAllSchemesHaveChanged() throws Exception {
    List<TestMember> before = serving("n1", "n2", "n3");
    put(before.get(0), "kept");
    before.forEach(TestMember::stop);

    peerUrls.replaceAll((name, url) -> Ports.freeUrl());
    List<TestMember> moved = serving("n1", "n2", "n3");
    assertThat(has(moved.get(2), "kept")).isTrue();
    moved.forEach(TestMember::stop);

    TestAuthority authority = new TestAuthority(directory, "authority");
    authority.issue("member");
    settings =
        options ->
            options
                .setPeerTrustedCaFile(authority.file().toString())
                .setPeerCertFile(directory.resolve("member.pem").toString())
                .setPeerKeyFile(directory.resolve("member.key").toString());
    peerUrls.replaceAll((name, url) -> url.replace("http:", "https:"));
    List<TestMember> secured = serving("n1", "n2", "n3");
    assertThat(has(secured.get(2), "kept")).isTrue();

    secured.get(2).stop();
    wipe("n3");
    assertThat(end("n3"))
        .contains("founding would start a second cluster", "n3 has been running before");
  }
}
