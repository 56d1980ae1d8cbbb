package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Consistency;
import io.balsa.client.GetOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Link;
import io.balsa.client.spi.InternalClient;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.protocol.HexId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a client whose endpoints lead to real members of two different clusters. */
@Tag("extended")
class ClusterMismatchTest {
  private static final Duration PAUSE_BETWEEN_CHECKS = Duration.ofMillis(1_200);

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private final LogLines log = LogLines.of(Link.class.getPackage());
  private final List<TestMember> members = new ArrayList<>();
  private TestMember one;
  private TestMember other;
  private int keys;

  @BeforeEach
  void startTwoClusters() {
    one = start(TestMember.small(directory.resolve("one")).setName("one"));
    other = start(TestMember.small(directory.resolve("other")).setName("other"));
  }

  @AfterEach
  void stop() {
    log.close();
    members.forEach(TestMember::stop);
  }

  private TestMember start(BalsaOptions options) {
    TestMember member = TestMember.start(vertx, options);
    members.add(member);
    member.awaitReady();
    return member;
  }

  private static BalsaClientOptions options(String... endpoints) {
    return new BalsaClientOptions().setEndpoints(List.of(endpoints));
  }

  private BalsaClient client(String... endpoints) {
    return BalsaClient.create(vertx, options(endpoints));
  }

  private static String clusterId(TestMember member) {
    return await(member.client().admin().members()).clusterId();
  }

  private static boolean isMismatch(Future<?> call) {
    await(call.otherwiseEmpty());
    return call.cause() instanceof RefusedException refused
        && refused.kind().equals("cluster-mismatch");
  }

  /**
   * Retries with new clients, because on a busy machine a response can arrive after the call has
   * stopped waiting for it.
   */
  private void assertRefusedAsFirstCall(
      BalsaClientOptions options, Function<BalsaClient, Future<?>> call) {
    Await.until(
        () -> {
          BalsaClient client = BalsaClient.create(vertx, options);
          boolean isRefused = isMismatch(call.apply(client));
          await(client.close().otherwiseEmpty());
          return isRefused;
        });
  }

  private static void assertServesForAWhile(BalsaClient client) {
    Await.never(
        "a refusal", PAUSE_BETWEEN_CHECKS, () -> await(client.put("k", "v")).revision() == 0);
  }

  @Test
  void theFirstWriteIsRefusedAndReachesNeitherCluster() {
    assertRefusedAsFirstCall(
        options(one.url(), other.url()), client -> client.put("k" + ++keys, "v"));

    assertThat(await(one.client().get("k" + keys))).isNull();
    assertThat(await(other.client().get("k" + keys))).isNull();
  }

  @Test
  void locksWatchesAndBackupsAreRefusedInEitherOrderOfTheEndpoints() {
    for (BalsaClientOptions options :
        List.of(options(one.url(), other.url()), options(other.url(), one.url()))) {
      assertRefusedAsFirstCall(options, client -> client.lock("lock"));
      assertRefusedAsFirstCall(options, client -> client.watch(new WatchOptions()));
      assertRefusedAsFirstCall(
          options, client -> client.admin().backup().collect(Collectors.counting()));
    }
  }

  @Test
  void aDeadFirstEndpointDoesNotHideTheMismatch() {
    assertRefusedAsFirstCall(
        options(Ports.freeUrl(), one.url(), other.url()), client -> client.put("k", "v"));
  }

  @Test
  void namesBothClustersLogsOnceAndGoesOnWhenOneIsLeft() {
    BalsaClient client = client(one.url(), other.url());
    Await.until(() -> isMismatch(client.get("k")));

    assertThat(failure(client.put("k", "v")))
        .hasMessageContaining("cluster " + clusterId(one) + " at [" + one.url() + "]")
        .hasMessageContaining("cluster " + clusterId(other) + " at [" + other.url() + "]");
    Await.never("a served call", PAUSE_BETWEEN_CHECKS, () -> !isMismatch(client.get("k")));
    assertThat(log.count("WARN", "different clusters", one.url(), other.url())).isEqualTo(1);

    one.stop();
    Await.until(() -> !isMismatch(client.get("k")));
    await(client.put("k", "left"));

    assertThat(await(other.client().get("k")).value().toString()).isEqualTo("left");
    assertThat(log.count("INFO", "only one cluster", clusterId(other))).isEqualTo(1);
  }

  @Test
  void theJdkApiThrowsTheRefusal() {
    try (BalsaStore store = BalsaStore.connect(one.url(), other.url())) {
      await(Future.fromCompletionStage(store.getAsync("k")).otherwiseEmpty());
      Await.until(() -> log.count("WARN", "different clusters") == 1);

      assertThatThrownBy(() -> store.put("k", "v"))
          .isInstanceOfSatisfying(
              RefusedException.class,
              refused -> assertThat(refused.kind()).isEqualTo("cluster-mismatch"));
    }
  }

  @Test
  void findsAClusterThatStartsLater() {
    FaultyProxy late = FaultyProxy.start(vertx, other.port());
    late.hangUp();
    BalsaClient client = client(one.url(), late.url());
    await(client.put("k", "v"));

    late.heal();

    Await.until(() -> isMismatch(client.get("k")));
  }

  @Test
  void doesNotFailOverToAnotherCluster() {
    FaultyProxy second = FaultyProxy.start(vertx, one.port());
    HttpLink link = new HttpLink(vertx, options(one.url(), second.url()));
    BalsaClient client = InternalClient.over(vertx, link);
    assertServesForAWhile(client);
    second.redirect(other.port());
    assertServesForAWhile(client); // Endpoints that agreed on the cluster are not probed again.

    link.failover().run();

    assertThat(isMismatch(client.put("k", "v"))).isTrue();
    assertThat(await(other.client().get("k"))).isNull();
  }

  @Test
  void doesNotPreferTheLeaderOfAnotherCluster() {
    List<TestMember> pair =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::options));
    members.addAll(pair);
    pair.forEach(TestMember::awaitReady);
    String leaderId = await(pair.get(0).client().admin().members()).leaderId();
    TestMember follower = pair.get(HexId.format(pair.get(0).id()).equals(leaderId) ? 1 : 0);
    FaultyProxy second = FaultyProxy.start(vertx, follower.port());
    BalsaClient client = client(follower.url(), second.url());
    assertServesForAWhile(client);

    second.redirect(other.port());

    Await.until(() -> isMismatch(client.put("k", "v")));
    assertThat(await(other.client().get("k"))).isNull();
  }

  @Test
  void noticesThatItsEndpointHasMovedToAnotherCluster() {
    FaultyProxy first = FaultyProxy.start(vertx, one.port());
    BalsaClient client = client(first.url(), one.url());
    assertServesForAWhile(client);

    first.redirect(other.port());

    Await.until(() -> isMismatch(client.get("k")));
  }

  @Test
  void findsTheMismatchThoughEachClusterHasItsOwnTokens() {
    new TestUsers(one.url()).enable();
    new TestUsers(other.url()).enable();
    BalsaClientOptions options = options(one.url(), other.url()).setUser("u").setPassword("upw");
    assertRefusedAsFirstCall(options, client -> client.put("k", "v"));

    BalsaClient client = BalsaClient.create(vertx, options);
    Await.until(() -> isMismatch(client.get("k")));
    Await.never("a served call", PAUSE_BETWEEN_CHECKS, () -> !isMismatch(client.get("k")));

    one.stop();
    Await.until(() -> !isMismatch(client.get("k")));
    await(client.put("k", "v"));
  }

  @Test
  void aCallDoesNotWaitUntilASilentEndpointIsGivenUp() {
    TestServer silent = new TestServer(vertx, TestServer.SILENT);
    silent.takesClusterChecks = true;
    BalsaClient client =
        BalsaClient.create(vertx, options(one.url(), silent.url()).setRequestTimeoutMillis(60_000));

    await(client.put("k", "v"));

    Await.until(() -> !silent.requests.isEmpty());
    assertThat(silent.requests).singleElement().matches(check -> !check.response().closed());
  }

  @Test
  void aMemberWithoutAQuorumIsNoCluster() {
    List<TestMember> pair =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::small));
    members.addAll(pair);
    pair.get(0).awaitReady();
    pair.get(1).stop();

    assertServesForAWhile(client(one.url(), pair.get(0).url()));
  }

  @Test
  void callsThatNeedNoQuorumDoNotWaitForTheCheck() {
    TestServer first =
        new TestServer(
            vertx,
            request -> {
              if (!request.path().equals(TestServer.CLUSTER_CHECK_PATH)) {
                TestServer.FOUND.handle(request);
              }
            });
    first.takesClusterChecks = true;
    BalsaClient client =
        BalsaClient.create(
            vertx, options(first.url(), Ports.freeUrl()).setRequestTimeoutMillis(60_000));

    await(client.get("k", new GetOptions().setConsistency(Consistency.SERIALIZABLE)));

    assertThat(first.requests)
        .filteredOn(request -> request.path().equals(TestServer.CLUSTER_CHECK_PATH))
        .noneMatch(check -> check.response().closed());
  }
}
