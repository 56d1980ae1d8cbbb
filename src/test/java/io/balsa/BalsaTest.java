package io.balsa;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Closeable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members inside an application's Vert.x. */
class BalsaTest {
  private static final Buffer VALUE = Buffer.buffer("v");
  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempVertx private Vertx vertx;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  @TempDir private Path directory;

  @Test
  void severalMembersLiveInOneVertx() throws Exception {
    List<TestMember> members =
        TestMember.start(vertx, TestMember.cluster(3, directory, TestMember::options));

    await(members.get(0).client().put("k", VALUE));
    assertThat(await(members.get(2).client().get("k")).value()).isEqualTo(VALUE);

    members.get(1).stop();
    await(members.get(0).client().put("k", Buffer.buffer("w")));
    assertThat(await(members.get(2).client().get("k")).text()).isEqualTo("w");
    BalsaClient stopped = members.get(1).client();
    assertThatThrownBy(() -> await(stopped.get("k")))
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.kind()).isEqualTo("client-closed"));
  }

  @Test
  void aMemberIsDeployedByNameAndComesBackWithItsData() throws Exception {
    DeploymentOptions deployment = new DeploymentOptions().setConfig(options("n1").toJson());
    BalsaClient client = BalsaClient.onEventBus(vertx, 7_000);
    String first = await(vertx.deployVerticle("io.balsa.BalsaVerticle", deployment));
    await(client.put("k", VALUE));
    await(vertx.undeploy(first));

    await(vertx.deployVerticle("io.balsa.BalsaVerticle", deployment));

    assertThat(await(client.get("k")).value()).isEqualTo(VALUE);
  }

  @Test
  void aMemberIsStoppedWithItsVertx() throws Exception {
    Vertx application = Vertx.vertx();
    Balsa member = await(Balsa.start(application, options("n1")));
    await(member.client().put("k", VALUE));

    await(application.close());

    Balsa again = await(Balsa.start(vertx, options("n1")));
    assertThat(await(again.client().get("k")).value()).isEqualTo(VALUE);
  }

  @Test
  void aStartInAVertxThatIsClosingFailsAndKeepsNothing() {
    Vertx application = Vertx.vertx();
    Promise<Void> mayClose = Promise.promise();
    Closeable slowHook = done -> mayClose.future().onComplete(done);
    ((VertxInternal) application).addCloseHook(slowHook);
    Future<Void> closed = application.close();
    BalsaOptions options = options("n1");

    Throwable failure = Await.failure(Balsa.start(application, options));

    assertThat(failure).hasMessage("Vert.x was closed before member n1 had started");
    mayClose.complete();
    await(closed);
    await(await(Balsa.start(vertx, options)).stop());
  }

  @Test
  @Tag("extended")
  void aHazelcastThatIsDownIsAWarningUntilItStarts() throws Exception {
    int port = Ports.free();
    BalsaOptions options = discovered("n1", port);
    Balsa member;
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName(LOOPBACK))) {
      String reason = "cannot listen on port " + taken.getLocalPort();
      assertThatThrownBy(() -> await(Balsa.start(vertx, options)))
          .hasMessageContainingAll("is empty", reason, "hazelcast-port");
      await(await(Balsa.start(vertx, options("n1"))).stop());

      member = await(Balsa.start(vertx, options));

      await(member.client().put("k", VALUE));
      assertThat(request(member, "GET", "/v1/status").body()).contains("no-discovery", reason);
    }
    until(
        "the warning is gone",
        LIMIT,
        () -> !request(member, "GET", "/v1/status").body().contains("no-discovery"));
    await(member.stop());

    assertThat(member.ended().isComplete()).isFalse();
    new ServerSocket(port, 1, InetAddress.getByName(LOOPBACK)).close();
  }

  @Test
  @Tag("extended")
  void membersShareTheHazelcastOfTheApplicationAndARemovedOneClosesEverything() throws Exception {
    int port = Ports.free();
    HazelcastInstance application = hazelcast(port);
    try {
      Balsa n1 = await(Balsa.start(vertx, discovered("n1", port)));
      Balsa n2 = await(Balsa.start(vertx, discovered("n2", port)));
      until("n2 is a voter", LIMIT, () -> request(n2, "GET", "/readyz").statusCode() == 200);
      BalsaLock lock = await(n2.client().lock("job", new LockOptions().setTtlSeconds(600)));

      until(
          "n2 is removed",
          LIMIT,
          () -> request(n1, "DELETE", "/v1/members/n2").statusCode() == 200);
      await(n2.ended());
      assertThat(n2.isEnded()).isTrue();

      for (Future<?> each :
          List.of(lock.ended(), n2.client().get("k"), n2.client().put("k", VALUE))) {
        assertThatThrownBy(() -> await(each))
            .cause()
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("member n2 was removed from its cluster");
      }
      assertThat(application.<String, String>getMap("balsa.members.test").keySet())
          .singleElement()
          .asString()
          .startsWith("n1 ");
      await(n1.stop());
      assertThat(application.getLifecycleService().isRunning()).isTrue();
    } finally {
      application.shutdown();
    }
  }

  private static HazelcastInstance hazelcast(int port) {
    Config config =
        new Config()
            .setProperty("hazelcast.logging.type", "slf4j")
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig().setPort(port);
    network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    return Hazelcast.newHazelcastInstance(config);
  }

  private BalsaOptions discovered(String name, int port) {
    return options(name)
        .setDiscovery("hazelcast")
        .setInitialClusterToken("test")
        .setFounders(List.of("n1"))
        .setHazelcastPort(port)
        .setHazelcastMembers(List.of(LOOPBACK + ":" + port));
  }

  private HttpResponse<String> request(Balsa member, String method, String path) {
    URI uri = URI.create("http://" + LOOPBACK + ":" + member.clientPorts().get(0) + path);
    return http.sendAsync(
            HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
            HttpResponse.BodyHandlers.ofString())
        .join();
  }

  @Test
  void optionsThatBreakARuleStartNothing() {
    assertThatThrownBy(() -> await(Balsa.start(vertx, options("n1").setElectionTimeoutMillis(3))))
        .cause()
        .hasMessageStartingWith("electionTimeout \"3\": must be");
    assertThat(directory.resolve("n1")).doesNotExist();
  }

  private BalsaOptions options(String name) {
    return TestMember.options(directory.resolve(name)).setName(name);
  }

  private static String url() {
    return Ports.freeUrl();
  }
}
