package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Endpoint;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.port.netty.Http2Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a client with one endpoint whose connection to a real member runs out of stream IDs. */
class StreamIdsTest {
  private static final String SECRET = "7c1f9b2e4a6d8035c7e1f3a5b9d20468";
  private static final String CLIENT_URL = Ports.freeUrl();
  private static final String PEER_URL = Ports.freeUrl();

  @TempVertx private static Vertx vertx;
  private static BalsaMember member;
  private Endpoint endpoint;
  private HttpLink link;
  private BalsaClient client;

  @BeforeAll
  static void start() {
    member =
        BalsaMember.startTemporary(
            new MemberSettings()
                .managed()
                .listenPeerUrl(PEER_URL)
                .listenClientUrls(CLIENT_URL)
                .set("cluster-secret", SECRET));
    member.put("ready", "yes");
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  @AfterEach
  void close() {
    await(client.close());
  }

  private void connect(boolean usesSecret) {
    BalsaClientOptions options =
        usesSecret
            ? new BalsaClientOptions().setSeeds(List.of(PEER_URL)).setClusterSecret(SECRET)
            : new BalsaClientOptions().setEndpoints(List.of(CLIENT_URL));
    endpoint = Endpoint.parse(usesSecret ? PEER_URL : CLIENT_URL).orElseThrow();
    client = InternalClient.ofCaller(vertx, () -> link = new HttpLink(vertx, options));
    await(client.get("ready"));
  }

  /** Skips all but the given number of a connection's stream IDs, and returns the connection. */
  private HttpConnection leaveStreamIds(Traffic traffic, int count) throws Exception {
    Ask ask = new Ask(HttpMethod.GET, "/");
    HttpClientRequest unsent = await(link.connections.request(traffic, endpoint, ask, "/", 60_000));
    await(unsent.reset());
    ChannelHandlerContext channel = ((ConnectionBase) unsent.connection()).channelHandlerContext();
    Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
    int lastUsed = Integer.MAX_VALUE - 2 * count;
    channel
        .executor()
        .submit(() -> http2.connection().local().createStream(lastUsed, false).close())
        .get();
    return unsent.connection();
  }

  /** Small writes share batches, and large writes are sent alone and in parts. */
  @ParameterizedTest
  @CsvSource({"false, 0, 1", "false, 3, 1", "false, 3, 200000", "true, 0, 1", "true, 3, 200000"})
  void everyWriteIsAppliedOnce(boolean usesSecret, int idsLeft, int valueBytes) throws Exception {
    connect(usesSecret);
    long revision = member.status().revision();
    HttpConnection old = leaveStreamIds(Traffic.REQUEST, idsLeft);
    Buffer value = Buffer.buffer(new byte[valueBytes]);

    for (int round = 0; round < 5; round++) {
      await(Future.all(IntStream.range(0, 8).mapToObj(i -> client.put("k" + i, value)).toList()));
    }

    assertThat(member.status().revision()).isEqualTo(revision + 40);
    until("the old connection is closed", () -> !Http2Channel.isOpen(old));
  }

  @Test
  void aDiagnosisStillReachesTheMember() throws Exception {
    connect(false);
    leaveStreamIds(Traffic.REQUEST, 0);

    HttpAnswer answer =
        await(new HttpMemberInspector(link, List.of(endpoint)).get(endpoint, "/v1/status", null));

    assertThat(answer.status()).isEqualTo(200);
  }

  @Test
  @Tag("extended") // The old connection stays open for the request timeout.
  void watchesOnTheOldAndTheNewConnectionMissNoChange() throws Exception {
    connect(false);
    List<String> seen = new CopyOnWriteArrayList<>();
    await(client.watch(WatchOptions.ofKey("watched"))).handler(event -> seen.add("old"));
    HttpConnection old = leaveStreamIds(Traffic.WATCH, 0);
    await(client.watch(WatchOptions.ofKey("watched"))).handler(event -> seen.add("new"));

    member.put("watched", "before the close");
    until("the old connection is closed", () -> !Http2Channel.isOpen(old));
    member.put("watched", "after the close");

    until("both watches have both changes", () -> seen.size() == 4);
    assertThat(seen).containsExactlyInAnyOrder("old", "old", "new", "new");
  }
}
