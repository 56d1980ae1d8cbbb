package io.balsa.cluster.vertx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClientOptions;
import io.balsa.cluster.Place;
import io.balsa.cluster.Signals;
import io.balsa.cluster.faults.Network;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Five JVMs of {@link VertxNodeProgram} in one Vert.x cluster, and the faults that they can have.
 */
final class VertxNodes implements AutoCloseable {
  static final int SIZE = 5;
  static final Duration LIMIT = Duration.ofMinutes(3);

  private static final List<String> HAZELCAST_ACCESS =
      List.of(
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.management/sun.management=ALL-UNNAMED",
          "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

  /**
   * Which manager the nodes have.
   *
   * @param members how many of them, from the first on, run a member of Balsa; 0 for Hazelcast
   * @param timeoutSeconds after which a silent node counts as dead; null for the default
   * @param quorum of HA; 0 for no HA
   */
  record Setup(int members, Integer timeoutSeconds, int quorum) {
    Setup(int members, Integer timeoutSeconds) {
      this(members, timeoutSeconds, 0);
    }

    @Override
    public String toString() {
      return (members == 0 ? "hazelcast" : "balsa")
          + "-"
          + Objects.toString(timeoutSeconds, "default");
    }
  }

  private final Path directory;
  private final Optional<Network> network;
  private final List<Place> places;
  private final WebClient web;
  private final List<JsonObject> settings = new ArrayList<>();
  private final Process[] processes = new Process[SIZE];
  private final List<int[]> cuts = new ArrayList<>();
  private final Thread killer = new Thread(this::killAll);

  /** Starts nothing. Without a network, the nodes share the loopback interface. */
  VertxNodes(Vertx vertx, Path directory, Setup setup, Optional<Network> network) {
    this.directory = directory.resolve(setup.toString());
    this.network = network;
    places = network.map(Network::places).orElse(Collections.nCopies(SIZE, Place.HERE));
    web = WebClient.create(vertx, new WebClientOptions(), new PoolOptions().setHttp1MaxSize(1_000));
    List<String> peers = addresses();
    List<String> clientUrls =
        addresses().stream().map(address -> "http://" + address).limit(setup.members()).toList();
    String founders =
        IntStream.range(0, setup.members())
            .mapToObj(i -> name(i) + "=http://" + peers.get(i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < SIZE; i++) {
      JsonObject node =
          JsonObject.of("name", name(i), "host", places.get(i).host(), "port", Ports.free());
      Optional.ofNullable(Integer.getInteger("nodes.loops"))
          .ifPresent(loops -> node.put("loops", loops));
      if (setup.timeoutSeconds() != null) {
        node.put("timeoutSeconds", setup.timeoutSeconds());
      }
      node.put("quorum", setup.quorum());
      if (setup.members() == 0) {
        node.put("hazelcast", String.join(",", peers))
            .put("hazelcastPort", Integer.valueOf(peers.get(i).split(":")[1]));
      } else if (i < setup.members()) {
        BalsaOptions member =
            new BalsaOptions()
                .setName(name(i))
                .setDataDir(this.directory.resolve(name(i)).resolve("data").toString())
                .setListenClientUrls(List.of(clientUrls.get(i)))
                .setListenPeerUrl("http://" + peers.get(i))
                .setInitialCluster(founders);
        node.put("member", member.toJson());
      } else {
        node.put("client", new BalsaClientOptions().setEndpoints(clientUrls).toJson());
      }
      settings.add(node);
    }
    Runtime.getRuntime().addShutdownHook(killer);
  }

  private List<String> addresses() {
    return places.stream().map(place -> place.host() + ":" + Ports.free()).toList();
  }

  /** Also the address at which only this node replies. */
  static String name(int node) {
    return "n" + (node + 1);
  }

  /** Starts those that do not run, and waits until every node sees all and only them. */
  void startAll() {
    launchAll();
    awaitAll();
  }

  void launchAll() {
    IntStream.range(0, SIZE).filter(node -> processes[node] == null).forEach(this::launch);
  }

  void awaitAll() {
    for (int i = 0; i < SIZE; i++) {
      int node = i;
      until(
          name(node) + " sees all nodes",
          LIMIT,
          () -> probe(node, "/nodes").equals(Optional.of(SIZE)));
    }
  }

  /** Each node logs to {@code target/test-1.log} in its own directory. */
  private void launch(int node) {
    File home = directory.resolve(name(node)).toFile();
    home.mkdirs();
    List<String> arguments = new ArrayList<>(HAZELCAST_ACCESS);
    arguments.addAll(
        List.of(
            "-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + home));
    // With less, as on two cores, Hazelcast starts a thread for every callback.
    arguments.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");
    arguments.addAll(List.of(VertxNodeProgram.class.getName(), settings.get(node).encode()));
    ProcessBuilder java = Subprocess.java(arguments.toArray(String[]::new));
    java.command().addAll(0, places.get(node).entrance());
    try {
      processes[node] =
          java.directory(home)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(home, "out.log")))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void kill(int node) {
    end(node, Process::destroyForcibly);
  }

  /** Lets it close its Vert.x. */
  void stop(int node) {
    end(node, Process::destroy);
  }

  private void end(int node, Consumer<Process> signal) {
    if (processes[node] != null) {
      signal.accept(processes[node]);
      Signals.awaitExit(processes[node], LIMIT);
      processes[node] = null;
    }
  }

  void killAll() {
    Stream.of(processes).filter(Objects::nonNull).forEach(Process::destroyForcibly);
    IntStream.range(0, SIZE).forEach(this::kill);
  }

  void freeze(int node) {
    Signals.send(processes[node], "STOP");
  }

  void thaw(int node) {
    Signals.send(processes[node], "CONT");
  }

  /** Drops all packets between these nodes and the others. */
  void split(Set<Integer> side) {
    for (int from = 0; from < SIZE; from++) {
      for (int to = 0; to < SIZE; to++) {
        if (side.contains(from) != side.contains(to)) {
          network.orElseThrow().cut(from, to);
          cuts.add(new int[] {from, to});
        }
      }
    }
  }

  void heal() {
    cuts.forEach(cut -> network.orElseThrow().heal(cut[0], cut[1]));
    cuts.clear();
  }

  long pid(int node) {
    return processes[node].pid();
  }

  private HttpRequest<Buffer> request(int node, String path) {
    return web.get(settings.get(node).getInteger("port"), places.get(node).host(), path)
        .timeout(LIMIT.toMillis());
  }

  /** The node's answer: a {@code result}, or a {@code failure}. Fails if there is none. */
  Future<JsonObject> ask(int node, String path) {
    return request(node, path).send().map(response -> response.bodyAsJsonObject());
  }

  /** The result of an operation that must succeed. */
  Object call(int node, String path) {
    JsonObject answer = await(ask(node, path), LIMIT);
    assertThat(answer.getString("failure")).as("%s at %s", path, name(node)).isNull();
    return answer.getValue("result");
  }

  /** The result; empty if the operation fails or the node does not answer. */
  Optional<Object> probe(int node, String path) {
    return Optional.ofNullable(
        await(
            ask(node, path).map(answer -> answer.getValue("result")).otherwiseEmpty(),
            LIMIT.multipliedBy(2)));
  }

  /**
   * Waits until every node reaches these addresses, at most so long; returns how many pairs do not.
   */
  int unreachable(List<String> addresses, Duration limit) {
    Set<Map.Entry<Integer, String>> left = new HashSet<>();
    IntStream.range(0, SIZE)
        .forEach(node -> addresses.forEach(address -> left.add(Map.entry(node, address))));
    long deadline = System.nanoTime() + limit.toNanos();
    until(
        "the wait ends",
        limit.plus(LIMIT),
        () -> {
          left.removeIf(
              pair ->
                  probe(pair.getKey(), "/request?millis=1000&tries=1&address=" + pair.getValue())
                      .isPresent());
          return left.isEmpty() || System.nanoTime() > deadline;
        });
    return left.size();
  }

  static List<String> names() {
    return IntStream.range(0, SIZE).mapToObj(VertxNodes::name).toList();
  }

  /** Opens a web session with one visit; returns its cookie. */
  String openSession(int node) {
    return await(request(node, "/visit").send()).cookies().get(0).split(";")[0];
  }

  /** The number of visits in the session, with this one. */
  int visit(int node, String cookie) {
    return await(request(node, "/visit").putHeader("Cookie", cookie).send())
        .bodyAsJsonObject()
        .getInteger("result");
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(killer);
    killAll();
    web.close();
    network.ifPresent(Network::close);
  }
}
