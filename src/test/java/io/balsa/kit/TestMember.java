package io.balsa.kit;

import static io.balsa.kit.Await.await;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.BalsaOptionsAccess;
import io.balsa.bus.Addresses;
import io.balsa.client.BalsaClient;
import io.balsa.config.MemberConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A real member in this JVM, started as an application starts one. It ends with its Vert.x. */
public record TestMember(Vertx vertx, BalsaOptions options, Balsa balsa) {
  /** The longest value that a {@link #small} member accepts. */
  public static final int SMALL_REQUEST_BYTES_MAX = 100_000;

  /** The defaults, on free loopback ports. */
  public static BalsaOptions options(Path directory) {
    return new BalsaOptions()
        .setDataDir(directory.toString())
        .setListenClientUrls(List.of(Ports.freeUrl()))
        .setListenPeerUrl(Ports.freeUrl());
  }

  /** The same with fast elections, and with limits that a test can reach. */
  public static BalsaOptions small(Path directory) {
    return options(directory)
        .setHeartbeatIntervalMillis(20)
        .setElectionTimeoutMillis(200)
        .setQuotaBackendBytes(64 << 20)
        .setHistoryBytes(64 << 20)
        .setMaxRequestBytes(SMALL_REQUEST_BYTES_MAX)
        .setMaxTxnOps(10);
  }

  /** The options of the founders n1, n2 and so on, each with a directory of that name. */
  public static List<BalsaOptions> cluster(
      int size, Path directory, Function<Path, BalsaOptions> options) {
    List<BalsaOptions> all = new ArrayList<>();
    StringJoiner founders = new StringJoiner(",");
    for (int i = 1; i <= size; i++) {
      String name = "n" + i;
      String peerUrl = Ports.freeUrl();
      all.add(options.apply(directory.resolve(name)).setName(name).setListenPeerUrl(peerUrl));
      founders.add(name + "=" + peerUrl);
    }
    all.forEach(each -> each.setInitialCluster(founders.toString()));
    return all;
  }

  /** Returns when it serves clients. */
  public static TestMember start(Vertx vertx, BalsaOptions options) {
    return start(vertx, List.of(options)).get(0);
  }

  /** Starts them side by side: founders wait for each other. */
  public static List<TestMember> start(Vertx vertx, List<BalsaOptions> all) {
    List<Future<Balsa>> starts = all.stream().map(each -> Balsa.start(vertx, each)).toList();
    starts.forEach(start -> Holders.unawaited(await(start).client()));
    return IntStream.range(0, all.size())
        .mapToObj(i -> new TestMember(vertx, all.get(i), await(starts.get(i))))
        .toList();
  }

  /** Returns when {@code /readyz} says so. A sole member then has the latest cluster version. */
  public void awaitReady() {
    Await.until(() -> Http.get(port(), "/readyz").statusCode() == 200);
  }

  /** Its first client port. */
  public int port() {
    return balsa.clientPorts().get(0);
  }

  public String url() {
    return "http://127.0.0.1:" + port();
  }

  /** Its client in this process. */
  public BalsaClient client() {
    return balsa.client();
  }

  public MemberConfig config() {
    return BalsaOptionsAccess.config(options);
  }

  /** Its member ID, if these options founded its cluster. */
  public long id() {
    MemberConfig config = config();
    return config.initialCluster().members().stream()
        .filter(founder -> founder.name().equals(config.name()))
        .findFirst()
        .orElseThrow()
        .id();
  }

  /** The event bus addresses of its verticles. */
  public Addresses addresses() {
    return Addresses.of(id());
  }

  /** Returns when it has released its ports and its directory. */
  public void stop() {
    await(balsa.stop());
  }
}
