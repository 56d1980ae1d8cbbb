package io.balsa.discovery;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.balsa.data.Endpoint;
import io.balsa.kit.Ports;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Serializable;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes in this process, which listen where their members do. */
@Tag("extended")
class HazelcastNodeTest {
  private static final String LOOPBACK = "127.0.0.1";

  private static int port;
  private static HazelcastNode first;
  private static HazelcastNode second;

  /** No class of Balsa is among those that Hazelcast may read. */
  private record Foreign(String text) implements Serializable {}

  @BeforeAll
  static void start() throws Exception {
    port = Ports.free();
    int other = Ports.free();
    FutureTask<HazelcastNode> starting = new FutureTask<>(() -> start("n1", port, other));
    new Thread(starting).start();
    second = start("n2", other, port);
    first = starting.get();
  }

  private static HazelcastNode start(String name, int port, int other) throws IOException {
    HazelcastOptions options =
        new HazelcastOptions(
            "node-test-" + Math.min(port, other),
            port,
            Optional.empty(),
            Optional.empty(),
            Optional.of(
                new HazelcastOptions.TcpIp(
                    List.of(LOOPBACK + ":" + port, LOOPBACK + ":" + other))));

    return HazelcastNode.start(options.besidePeers(url("http://localhost:2380")), sighting(name));
  }

  private static Sighting sighting(String name) {
    return new Sighting(name, List.of("http://127.0.0.1:2380"), List.of());
  }

  @AfterAll
  static void stop() {
    second.leave();
    first.leave();
  }

  @Test
  void eachSeesTheOtherAndIsReachedOverTheEventBus() throws Exception {
    assertThat(first.look()).extracting(Sighting::name).containsExactlyInAnyOrder("n1", "n2");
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
        new HazelcastOptions("c", port, Optional.empty(), Optional.of(file), Optional.empty()),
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
  void listensAtTheAddressForPeers() {
    assertThat(addressBeside("http://10.0.0.1:2380")).contains("10.0.0.1");
    assertThat(addressBeside("http://[::1]:2380")).contains("::1");
    assertThat(addressBeside("http://localhost:2380")).contains(LOOPBACK);
    assertThat(addressBeside("http://0.0.0.0:2380")).isEmpty();
    assertThat(addressBeside("http://[::]:2380")).isEmpty();
    assertThat(addressBeside("http://n1.example.com:2380")).isEmpty();
    assertThat(
            new HazelcastOptions(
                    "c", 1, Optional.of("10.0.0.9"), Optional.empty(), Optional.empty())
                .besidePeers(url("http://10.0.0.1:2380"))
                .listenAddress())
        .contains("10.0.0.9");
  }

  private static Optional<String> addressBeside(String peerUrl) {
    return new HazelcastOptions("c", 1, Optional.empty(), Optional.empty(), Optional.empty())
        .besidePeers(url(peerUrl))
        .listenAddress();
  }

  private static Endpoint url(String url) {
    return Endpoint.parse(url).orElseThrow();
  }
}
