package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.PutResult;
import io.balsa.data.Endpoint;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the detection of silent connections on real sockets. {@code ClientFailoverTest} checks the
 * rules that need no sockets.
 */
@Tag("extended")
class ConnectionCheckTest {
  @TempVertx private static Vertx vertx;
  @TempMember private static TestMember member;

  private final FaultyProxy relay = FaultyProxy.start(vertx, member.port());
  private final BalsaClientOptions options =
      new BalsaClientOptions().setEndpoints(List.of(relay.url()));
  private final AtomicInteger silences = new AtomicInteger();

  /** Sends requests at once on a connection that is checked, and returns their statuses. */
  private List<Integer> exchange(int count, Ask ask) {
    Connections connections =
        new Connections(
            vertx,
            options,
            /* seeds= */ null,
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false),
            (endpoint, silent) -> silences.incrementAndGet(),
            opened -> {},
            endpoint -> {});
    Endpoint endpoint = Endpoint.parse(relay.url()).orElseThrow();
    List<Future<Integer>> statuses =
        Stream.generate(
                () ->
                    connections
                        .request(Connections.Traffic.REQUEST, endpoint, ask, ask.target(), 60_000)
                        .compose(
                            request ->
                                (ask.body() == null ? request.send() : request.send(ask.body()))
                                    .compose(answer -> answer.body().map(answer.statusCode()))))
            .limit(count)
            .toList();
    List<Integer> result = statuses.stream().map(Await::await).toList();
    await(connections.close());
    return result;
  }

  @Test
  void answersInFrontOfAPingAreSignsOfLife() {
    await(member.client().put("long", Buffer.buffer(new byte[60_000])));
    relay.narrow(1_000_000);

    assertThat(exchange(80, new Ask(HttpMethod.GET, "/v1/kv/long"))).containsOnly(200);
    assertThat(silences).hasValue(0);
  }

  @Test
  void aMemberAcknowledgesALongUpload() {
    relay.narrow(150_000);

    Ask put = new Ask(HttpMethod.PUT, "/v1/kv/upload").body(Buffer.buffer(new byte[600_000]));

    assertThat(exchange(1, put)).singleElement().isIn(200, 201);
    assertThat(silences).hasValue(0);
  }

  @Test
  void aWriteStaysOnASilentConnectionWhileAReadOfItsBatchMovesOn() {
    BalsaClient client = BalsaClient.create(vertx, options);
    for (int i = 0; i < 10; i++) { // Until the client knows that the member takes batches.
      await(client.put("paused", "before"));
    }

    relay.freezeOpenConnections();
    Future<PutResult> put = client.put("paused", "after");
    Future<KeyValue> get = client.get("paused");

    assertThat(await(get).text()).isEqualTo("before");
    assertThat(put.isComplete()).isFalse();
    relay.thaw();
    assertThat(await(put).version()).isEqualTo(11);
    until("the silent connection is closed", () -> relay.ends() == 2);
    await(client.close());
  }
}
