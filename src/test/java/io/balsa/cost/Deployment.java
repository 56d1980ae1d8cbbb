package io.balsa.cost;

import static io.balsa.kit.Await.await;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MemberStatus;
import io.balsa.clustering.TestNodes;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Holders;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.Shelf;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestIdentity;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members and clients of one run of a scenario, which end when it is closed. HTTP clients
 * connect through proxies that count their bytes.
 */
final class Deployment implements AutoCloseable {
  // No timeout may fire on a busy machine, because a retry or an election would add to the counts.
  private static final long REQUEST_TIMEOUT_MILLIS = 60_000;
  private static final long ELECTION_TIMEOUT_MILLIS = 3_000;

  private final Vertx vertx;
  private final Path directory;
  private final Setup setup;
  private final List<TestMember> members = new ArrayList<>(); // The leader is the last.
  private final List<FaultyProxy> proxies = new ArrayList<>();
  private final List<BalsaClient> clients = new ArrayList<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private int urlsTaken;

  Deployment(Vertx vertx, Path directory, Setup setup) throws Exception {
    this.vertx = vertx;
    this.directory = directory;
    this.setup = setup;
    List<BalsaOptions> all = TestMember.cluster(setup.members(), directory, Deployment::options);
    for (BalsaOptions options : all) {
      secure(options);
    }
    members.addAll(TestMember.start(vertx, all));
    members.forEach(TestMember::awaitReady);
    members.sort(Comparator.comparing(Deployment::isLeader));
    for (TestMember member : members) {
      List<Integer> ports = member.balsa().clientPorts();
      FaultyProxy proxy = FaultyProxy.start(vertx, ports.get(ports.size() - 1));
      proxies.add(proxy);
      closers.push(proxy::stop);
    }
    if (setup.hasUsers()) {
      new TestUsers(members.get(0).url()).enable();
    }
  }

  private static BalsaOptions options(Path dataDir) {
    return TestMember.options(dataDir)
        .setRequestTimeoutMillis(REQUEST_TIMEOUT_MILLIS)
        .setElectionTimeoutMillis(ELECTION_TIMEOUT_MILLIS)
        .setMemoryBudgetBytes(256 << 20)
        .addMachine(new Shelf());
  }

  private void secure(BalsaOptions options) throws Exception {
    if (setup.hasClientTls()) {
      TestAuthority authority = new TestAuthority(directory, "ca");
      authority.issue("member");
      authority.issue("u");
      // The first port stays plain, for the metrics and for creating the users.
      options
          .setListenClientUrls(List.of(Ports.freeUrl(), "https://127.0.0.1:" + Ports.free()))
          .setCertFile(file("member.pem"))
          .setKeyFile(file("member.key"));
    }
    switch (setup) {
      case PEER_TLS -> options.setClusterSecret(List.of("0123456789abcdef0123456789abcdef"));
      case CERTIFICATE_USER -> options.setTrustedCaFile(file("ca.pem"));
      case JWT_RS256 ->
          options.setAuthToken(jwt("RS256", TestIdentity.root("ca", 1).leaf("signer", "RSA")));
      case JWT_ES256 ->
          options.setAuthToken(jwt("ES256", TestIdentity.root("ca", 1).leaf("signer", 90)));
      default -> {}
    }
  }

  private String jwt(String method, TestIdentity signer) throws Exception {
    return "jwt,sign-method=" + method + ",priv-key=" + signer.writeKey(directory.resolve("jwt"));
  }

  private static boolean isLeader(TestMember member) {
    MemberStatus status = await(member.client().admin().status());
    return status.id().equals(status.leaderId());
  }

  /** Returns the leader's own client, which needs no credentials and no connection. */
  BalsaClient local() {
    return members.get(members.size() - 1).client();
  }

  /** Returns the URL for one more client. The members take turns. */
  String url() {
    String url = proxies.get(urlsTaken++ % proxies.size()).url();
    return setup.hasClientTls() ? url.replace("http:", "https:") : url;
  }

  /** Returns a new client of the setup, which has already connected and logged in. */
  BalsaClient client() {
    return clients(1).get(0);
  }

  /** Returns a new client over HTTP, whose request timeout is shorter than usual here. */
  BalsaClient client(long timeoutMillis) {
    BalsaClient client =
        BalsaClient.create(vertx, clientOptions().setRequestTimeoutMillis(timeoutMillis));
    clients.add(Holders.unawaited(client));
    return client;
  }

  List<BalsaClient> clients(int count) {
    List<BalsaClient> created = Stream.generate(this::newClient).limit(count).toList();
    Calls.concurrently(count, i -> created.get(i).get("k"));
    return created;
  }

  private BalsaClient newClient() {
    if (setup == Setup.EMBEDDED) {
      return local();
    }
    BalsaClient client =
        setup == Setup.EVENT_BUS
            ? BalsaClient.onEventBus(vertx, REQUEST_TIMEOUT_MILLIS)
            : BalsaClient.create(vertx, clientOptions());
    clients.add(Holders.unawaited(client));
    return client;
  }

  private BalsaClientOptions clientOptions() {
    BalsaClientOptions options =
        new BalsaClientOptions()
            .setEndpoints(List.of(url()))
            .setRequestTimeoutMillis(REQUEST_TIMEOUT_MILLIS);
    if (setup.hasClientTls()) {
      options.setTrustedCaFile(file("ca.pem"));
    }
    if (setup == Setup.CERTIFICATE_USER) {
      options.setCertFile(file("u.pem")).setKeyFile(file("u.key"));
    }
    return setup.hasPassword() ? options.setUser("u").setPassword("upw") : options;
  }

  /** Returns a new, connected client of the JDK API, which has neither TLS nor credentials. */
  BalsaStore store() {
    BalsaStore store = BalsaStore.connect(url());
    closers.push(store::close);
    store.get("k");
    return store;
  }

  /** Returns a new clustered Vert.x, whose cluster manager is an HTTP client. */
  Vertx clusteredVertx() {
    Vertx node = new TestNodes().client(url()).vertx();
    closers.push(() -> await(node.close()));
    return node;
  }

  /** Starts another, empty cluster of one member, and returns its URL. */
  String otherCluster() {
    TestMember other =
        TestMember.start(vertx, TestMember.options(directory.resolve("other")).setEventBus("off"));
    closers.push(other::stop);
    other.awaitReady();
    return other.url();
  }

  /**
   * Keeps held locks from the garbage collector until the close. A client would otherwise log a
   * stack trace for each of them as a leak, and that would add to the measured cost.
   */
  void keepReachable(List<?> locks) {
    List<?> kept = new ArrayList<>(locks);
    closers.push(kept::clear);
  }

  /** Returns the path of a file in this run's directory. */
  String file(String name) {
    return directory.resolve(name).toString();
  }

  /** Returns the leader's JSON document at this path of the HTTP API. */
  JsonObject get(String path) {
    return new JsonObject(Http.get(members.get(members.size() - 1).port(), path).body());
  }

  /** Returns the lines of all members' Prometheus metrics. */
  List<String> metrics() {
    return members.stream()
        .flatMap(member -> Http.get(member.port(), "/metrics").body().lines())
        .toList();
  }

  long clientBytes() {
    return proxies.stream().mapToLong(FaultyProxy::relayedBytes).sum();
  }

  @Override
  public void close() {
    await(Future.all(clients.stream().map(BalsaClient::close).toList()));
    closers.forEach(Runnable::run);
    // A leader that has followers would wait an election timeout for a successor.
    for (TestMember follower : members.subList(0, members.size() - 1)) {
      await(local().admin().removeMember(follower.config().name(), /* force= */ true));
    }
    members.forEach(TestMember::stop);
  }
}
