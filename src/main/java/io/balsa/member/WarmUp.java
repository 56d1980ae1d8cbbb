package io.balsa.member;

import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.data.Endpoint;
import io.balsa.data.Version;
import io.balsa.engine.DiskInput;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.joining.JoinRequest;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.port.ApiOptions;
import io.balsa.verticle.MemberVerticles;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.PeerOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs a small cluster for a moment before the members of this process start, so that the JVM has
 * loaded, verified and initialised their classes. It does that when a class is first used, which
 * takes a second or two in all. On the event loops of a member this would delay heartbeats and
 * clients.
 *
 * <p>Two members in a Vert.x of their own elect a leader and serve clients on loopback, on free
 * ports. They have no disk: a consumer acknowledges what they would write. Members work without a
 * warm-up, but are slow in their first seconds.
 */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final long LIMIT_MILLIS = 30_000; // For machines with little CPU time.
  private static final String HOST = "127.0.0.1";
  private static final int MEMBERS = 2;
  private static final long TICK_MILLIS = 100; // Each tick is dear while it is interpreted.
  private static final int ELECTION_TICKS = 50;
  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  // Messages of gRPC: one whose first field is a key, and a transaction with such a put.
  private static final byte[] KEY_MESSAGE = {0, 0, 0, 0, 3, 0x0a, 1, 'b'};
  private static final byte[] TXN_MESSAGE = {0, 0, 0, 0, 7, 0x12, 5, 0x12, 3, 0x0a, 1, 'b'};
  private static final String WRITE = request("PUT", "/v1/kv/a", "1");
  private static final String READ = request("GET", "/v1/kv/a", "");
  private static final List<String> REQUESTS =
      List.of(
          WRITE,
          READ,
          request("GET", "/v1/kv/none", ""),
          request("GET", "/v1/kv?prefix=a", ""),
          request("GET", "/v1/kv?prefix=", ""),
          request(
              "POST",
              "/v1/txn",
              "{\"compare\":[{\"key\":\"a\",\"target\":\"version\",\"op\":\"=\",\"value\":0}],"
                  + "\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\"}}],"
                  + "\"else\":[{\"get\":{\"key\":\"a\"}}]}"),
          request("POST", "/v1/leases", "{\"ttlSeconds\":60}"),
          request("GET", "/v1/leases", ""),
          request("DELETE", "/v1/kv/a", ""),
          request("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}"),
          request("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}"),
          request("GET", "/v1/members", ""),
          request("GET", "/v1/status", ""),
          request("GET", "/metrics", ""),
          request("GET", "/readyz", ""),
          request("GET", "/unknown", ""));

  private final Vertx vertx;
  private final long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS);
  private final List<MemberVerticles> members = new ArrayList<>();

  private WarmUp(Vertx vertx) {
    this.vertx = vertx;
  }

  /**
   * Blocks until the warm-up is over, half a minute at most, so it must not be called on an event
   * loop. Never fails: members can start without it. Its threads and ports are released shortly
   * after.
   *
   * @return whether all steps were done
   */
  public static boolean run() {
    long startNanos = System.nanoTime();
    WarmUp warmUp =
        new WarmUp(
            Vertx.vertx(
                new VertxOptions()
                    .setEventLoopPoolSize(MEMBERS)
                    // Class loading blocks these event loops: that is their purpose.
                    .setBlockedThreadCheckInterval(LIMIT_MILLIS)
                    .setMaxEventLoopExecuteTime(LIMIT_MILLIS)
                    .setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS)
                    .setFileSystemOptions(
                        new FileSystemOptions()
                            .setClassPathResolvingEnabled(false)
                            .setFileCachingEnabled(false))));
    try {
      warmUp.start();
      warmUp.sendRequests();
      LOG.debug(
          "warmed up millis={}", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
      return true;
    } catch (Exception e) { // Futures fail with any exception.
      LOG.debug("warm-up failed reason={}", e.toString());
      return false;
    } finally {
      Future.join(warmUp.members.stream().map(MemberVerticles::undeploy).toList())
          .eventually(warmUp.vertx::close);
    }
  }

  private void start() throws TimeoutException {
    PassThroughCodec.register(vertx);
    List<MemberInfo> founders = new ArrayList<>();
    for (long id = 1; id <= MEMBERS; id++) {
      MemberVerticles member =
          new MemberVerticles(
              vertx, id, TICK_MILLIS, type -> NOPLogger.NOP_LOGGER, () -> {}, failure -> {});
      members.add(member);
      String name = "m" + id;
      await(
          member.deployPeers(
              PeerOptions.of(id, name, 1, HOST, 0, MESSAGE_BYTES_MAX, new SplittableRandom(id)),
              Optional.empty()));
      List<String> urls = List.of("http://" + HOST + ":" + member.peers().port());
      founders.add(new MemberInfo(id, name, urls, urls));
    }
    EventBusOptions eventBus = EventBusOptions.of(false, MESSAGE_BYTES_MAX, remainingMillis());
    for (int i = 0; i < MEMBERS; i++) {
      MemberVerticles member = members.get(i);
      MemberInfo self = founders.get(i);
      acknowledgeWrites(Addresses.of(self.id()), member.out());
      RaftLoopOptions raft =
          new RaftLoopOptions(
              self.id(), ELECTION_TICKS, 100, MESSAGE_BYTES_MAX, 1_000, MESSAGE_BYTES_MAX, true);
      await(
          member
              .deployEngine(
                  Recovery.founded(founders), ReplicaOptions.of(1, self).withoutUpgrade(), raft)
              .compose(done -> member.deployEventBusApi(eventBus))
              .compose(done -> member.deployApis(apiOptions(), 1)));
    }
  }

  private void acknowledgeWrites(Addresses addresses, Outbox out) {
    vertx
        .eventBus()
        .<DiskInput>localConsumer(
            addresses.disk(),
            message -> {
              if (message.body() instanceof DiskInput.Append append) {
                out.toRaft(new RaftInput.Stored(append.batches()));
              }
            });
  }

  private static ApiOptions apiOptions() {
    return ApiOptions.of(
        List.of(new Endpoint(false, HOST, 0)), null, Version.TEXT, MemberOptions.metrics(0));
  }

  private void sendRequests() throws IOException, TimeoutException {
    PeerDirectory directory = new PeerDirectory(vertx, Optional.empty(), remainingMillis());
    String peerUrl = "http://" + HOST + ":" + members.get(0).peers().port();
    Future<?> described = directory.describe(peerUrl);
    Future<?> refused = directory.enter(peerUrl, new JoinRequest(1, 1, "m1", 1));
    int port = port(members.get(0));
    try (Socket watch = connect(port)) {
      send(watch, request("GET", "/v1/watch?prefix=", ""));
      for (String request : REQUESTS) {
        ask(port, request);
      }
      watch.getInputStream().read();
    }
    // One of the members leads, and the other forwards.
    ask(port(members.get(1)), WRITE);
    ask(port(members.get(1)), READ);
    askOverHttp2(port);
    await(described.otherwiseEmpty());
    await(refused.otherwiseEmpty());
  }

  private static int port(MemberVerticles member) {
    return member.api().ports().get(0);
  }

  // Over a plain socket: the HTTP/1.1 client would load classes that no member needs.
  private void ask(int port, String request) throws IOException, TimeoutException {
    try (Socket socket = connect(port)) {
      send(socket, request);
      InputStream answer = socket.getInputStream();
      byte[] bytes = new byte[4096];
      while (answer.read(bytes) >= 0) {
        // Until the server closes the connection.
      }
    }
  }

  private Socket connect(int port) throws IOException, TimeoutException {
    Socket socket = new Socket();
    socket.setSoTimeout(remainingMillis());
    socket.connect(new InetSocketAddress(InetAddress.getByName(HOST), port), remainingMillis());
    return socket;
  }

  private static void send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
  }

  private static String request(String method, String target, String body) {
    return method
        + " "
        + target
        + " HTTP/1.1\r\nHost: "
        + HOST
        + "\r\nConnection: close\r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  private void askOverHttp2(int port) throws TimeoutException {
    HttpClientAgent client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
    // On an event loop: on another thread, the answer may end before its body is read.
    await(
        Future.<Buffer>future(
            done ->
                vertx.runOnContext(
                    none ->
                        ask(client, HttpMethod.PUT, port, "2")
                            .compose(put -> ask(client, HttpMethod.GET, port, ""))
                            .compose(got -> call(client, port, "Put", KEY_MESSAGE))
                            .compose(put -> call(client, port, "Range", KEY_MESSAGE))
                            .compose(got -> call(client, port, "Txn", TXN_MESSAGE))
                            // Also keeps the client reachable: a collected client is closed.
                            .eventually(client::close)
                            .onComplete(done))));
  }

  private static Future<Buffer> ask(
      HttpClientAgent client, HttpMethod method, int port, String body) {
    return client
        .request(method, port, HOST, "/v1/kv/b")
        .compose(request -> request.send(Buffer.buffer(body)))
        .compose(HttpClientResponse::body);
  }

  private static Future<Buffer> call(
      HttpClientAgent client, int port, String method, byte[] message) {
    return client
        .request(HttpMethod.POST, port, HOST, "/etcdserverpb.KV/" + method)
        .compose(
            request ->
                request.putHeader("content-type", "application/grpc").send(Buffer.buffer(message)))
        .compose(HttpClientResponse::body);
  }

  private <T> T await(Future<T> future) throws TimeoutException {
    return future.await(remainingMillis(), TimeUnit.MILLISECONDS);
  }

  /** Never 0, which sockets read as no timeout. */
  private int remainingMillis() throws TimeoutException {
    long millis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
    if (millis <= 0) {
      throw new TimeoutException("not done after " + LIMIT_MILLIS + " ms");
    }
    return (int) millis;
  }
}
