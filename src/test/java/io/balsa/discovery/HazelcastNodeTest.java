package io.balsa.discovery;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.nio.serialization.HazelcastSerializationException;
import com.hazelcast.spi.exception.TargetNotMemberException;
import io.balsa.config.Flag;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.kit.Ports;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Serializable;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in this process. The third is behind NAT, and has no clustered event bus. */
@Tag("extended")
class HazelcastNodeTest {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String PUBLIC_URL = "http://192.0.2.1:2380"; // Nothing connects to it.

  private static String clusterName;
  private static int port;
  private static HazelcastNode first;
  private static HazelcastNode second;
  private static int thirdPort;
  private static HazelcastNode third;

  /** No class of Balsa is among those that Hazelcast may read. */
  private record Foreign(String text) implements Serializable {}

  @BeforeAll
  static void start() throws Exception {
    port = Ports.free();
    int other = Ports.free();
    clusterName = "node-test-" + port;
    FutureTask<HazelcastNode> starting = new FutureTask<>(() -> start("n1", port, other));
    new Thread(starting).start();
    second = start("n2", other, port);
    first = starting.get();
    thirdPort = Ports.free();
    Map<Flag, String> behindNat =
        Map.of(
            Flag.MEMBERSHIP,
            "managed",
            Flag.INSECURE_PEERS,
            "true",
            Flag.INITIAL_CLUSTER_TOKEN,
            clusterName,
            Flag.LISTEN_PEER_URLS,
            "http://0.0.0.0:2380",
            Flag.INITIAL_ADVERTISE_PEER_URLS,
            PUBLIC_URL,
            Flag.DISCOVERY,
            "hazelcast",
            Flag.HAZELCAST_MEMBERS,
            LOOPBACK + ":" + port,
            Flag.HAZELCAST_PORT,
            String.valueOf(thirdPort));
    MemberConfig config = MemberConfig.of(Settings.embedded(behindNat));
    third =
        HazelcastNode.start(
            config.hazelcast().orElseThrow(),
            new Sighting("n3", config.advertisePeerUrls(), List.of()));
  }

  private static HazelcastNode start(String name, int port, int other) throws IOException {
    HazelcastOptions options =
        new HazelcastOptions(
            clusterName,
            port,
            Optional.of(LOOPBACK),
            Optional.empty(),
            Optional.of(
                new HazelcastOptions.TcpIp(List.of(LOOPBACK + ":" + port, LOOPBACK + ":" + other))),
            true);

    return HazelcastNode.start(options, sighting(name));
  }

  private static Sighting sighting(String name) {
    return new Sighting(name, List.of("http://127.0.0.1:2380"), List.of());
  }

  @AfterAll
  static void stop() {
    third.leave();
    second.leave();
    first.leave();
  }

  @Test
  void eachSeesTheOtherAndIsReachedOverTheEventBus() throws Exception {
    assertThat(first.look()).extracting(Sighting::name).containsExactlyInAnyOrder("n1", "n2", "n3");
    assertThat(first.look()).flatExtracting(Sighting::peerUrls).contains(PUBLIC_URL);
    Vertx here = await(first.clusteredVertx(new VertxOptions()), Duration.ofSeconds(90));
    Vertx there = await(second.clusteredVertx(new VertxOptions()), Duration.ofSeconds(90));
    try {
      await(
          here.eventBus()
              .<JsonObject>consumer("echo", message -> message.reply(message.body()))
              .completion());

      Message<Object> reply = await(there.eventBus().request("echo", new JsonObject().put("a", 1)));

      assertThat(reply.body()).isEqualTo(new JsonObject().put("a", 1));
    } finally {
      await(Future.join(here.close(), there.close()));
    }
  }

  @Test
  void hazelcastsOwnFileKeepsItsPortAndProperties(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("hazelcast.yaml"),
            """
        hazelcast:
          network:
            port:
              port: 5801
          properties:
            hazelcast.max.no.heartbeat.seconds: 60
        """);

    Config config = config(file, HazelcastOptions.PORT_OF_FILE);

    assertThat(config.getNetworkConfig().getPort()).isEqualTo(5801);
    assertThat(config.getProperty("hazelcast.max.no.heartbeat.seconds")).isEqualTo("60");
    assertThat(config.getProperty("hazelcast.phone.home.enabled")).isEqualTo("false");
    assertThat(config(file, 5701).getNetworkConfig().getPort()).isEqualTo(5701);
  }

  private static Config config(Path file, int port) throws IOException {
    return HazelcastNode.config(
        new HazelcastOptions(
            "c", port, Optional.empty(), Optional.of(file), Optional.empty(), false),
        sighting("n1"));
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has 127.0.0.2")
  void listensAtOneAddressOnly() throws IOException {
    try (Socket socket = new Socket(LOOPBACK, port)) {
      assertThat(socket.isConnected()).isTrue();
    }
    String another = "127.0.0.2"; // As good as the first on Linux, for who listens at all of them.
    assertThatThrownBy(() -> new Socket(another, port).close())
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> new Socket(another, thirdPort).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void aRefusalOfTheOthersIsToldApartFromABadConfiguration(@TempDir Path directory) {
    String otherPartitions = "properties: {hazelcast.partition.count: 7}";
    String ofThePaidEdition = "security: {enabled: true}";

    assertThatThrownBy(() -> startWithFile(directory, otherPartitions))
        .isInstanceOf(NotAdmittedException.class);
    assertThatThrownBy(() -> startWithFile(directory, ofThePaidEdition))
        .isExactlyInstanceOf(IllegalStateException.class);
  }

  private static void startWithFile(Path directory, String yaml) throws IOException {
    Path file = Files.writeString(directory.resolve("hazelcast.yaml"), "hazelcast:\n  " + yaml);
    HazelcastOptions options =
        new HazelcastOptions(
            clusterName,
            Ports.free(),
            Optional.of(LOOPBACK),
            Optional.of(file),
            Optional.of(new HazelcastOptions.TcpIp(List.of(LOOPBACK + ":" + port))),
            false);
    HazelcastNode.start(options, sighting("n4")).leave();
  }

  @Test
  void readsNoObjectsOfForeignClasses() {
    HazelcastInstance hazelcast =
        Hazelcast.getAllHazelcastInstances().stream()
            .filter(each -> each.getCluster().getLocalMember().getAddress().getPort() == port)
            .findFirst()
            .orElseThrow();
    hazelcast.getMap("objects").put("ours", List.of("text"));
    hazelcast.getMap("objects").put("foreign", new Foreign("text"));

    assertThat(hazelcast.getMap("objects").get("ours")).isEqualTo(List.of("text"));
    assertThatThrownBy(() -> hazelcast.getMap("objects").get("foreign"))
        .isInstanceOf(HazelcastSerializationException.class)
        .hasStackTraceContaining(Foreign.class.getName());
  }

  @Test
  void withoutTheEventBusItReadsOnlyWhatDiscoveryNeeds() throws IOException {
    Config config =
        HazelcastNode.config(
            new HazelcastOptions(
                "c", 1, Optional.empty(), Optional.empty(), Optional.empty(), false),
            sighting("n1"));
    SerializationService service =
        new DefaultSerializationServiceBuilder().setConfig(config.getSerializationConfig()).build();
    Function<Object, Object> copy = object -> service.toObject(service.toData(object));

    assertThat(copy.apply(ClusterState.ACTIVE)).isEqualTo(ClusterState.ACTIVE);
    assertThat(copy.apply(new TargetNotMemberException("gone")))
        .isInstanceOf(TargetNotMemberException.class);
    for (Object unneeded : List.of(new VertxException("text", true), URI.create("a"))) {
      assertThatThrownBy(() -> copy.apply(unneeded))
          .hasStackTraceContaining(unneeded.getClass().getName() + " is not allowed");
    }
  }
}
