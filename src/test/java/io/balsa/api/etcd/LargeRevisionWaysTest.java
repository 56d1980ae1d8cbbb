package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdClient.bytes;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.client.BalsaClient;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Promise;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revision 202 of a real member deletes 20 MB; it is watched with previous values on each way. */
@Timeout(120)
@Tag("extended")
class LargeRevisionWaysTest {
  private static final int KEYS = 200;
  private static final long DELETE = KEYS + 2;
  private static final String CREATE =
      "{\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"Yg==\",\"start_revision\":202,\"prev_kv\":true}}";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempMember private static TestMember member;

  @BeforeAll
  static void start() throws Exception {
    try (EtcdClient client = new EtcdClient(member.vertx(), member.port())) {
      for (int i = 0; i < KEYS; i++) {
        client.put("a" + i, "x".repeat(100_000));
      }
      HTTP.send(
          request("/v1/kv?prefix=a").DELETE().build(), HttpResponse.BodyHandlers.discarding());
      assertThat(client.put("a", "after")).isEqualTo(DELETE + 1);
    }
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + path));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoWatchesOfOneGrpcCallGetItOneAfterTheOther(boolean fragment) {
    try (EtcdClient client = new EtcdClient(member.vertx(), member.port())) {
      WatchCall call = client.watch();
      for (int i = 0; i < 2; i++) {
        call.create(
            "a",
            o ->
                o.setRangeEnd(bytes("b"))
                    .setStartRevision(DELETE)
                    .setPrevKv(true)
                    .setFragment(fragment));
      }
      for (int complete = 0; complete < 2; ) {
        WatchResponse part = call.next();
        if (part.getEventsCount() > 0 && part.getHeader().getRevision() == DELETE) {
          assertThat(part.getFragment()).isEqualTo(fragment);
          long watch = part.getWatchId();
          int events = part.getEventsCount();
          while (part.getFragment()) {
            part = call.next();
            assertThat(part.getWatchId()).isEqualTo(watch);
            events += part.getEventsCount();
          }
          assertThat(events).isEqualTo(KEYS);
          assertThat(part.getEvents(0).getPrevKv().getValue().size()).isEqualTo(100_000);
          complete++;
        }
      }
    }
  }

  @Test
  void comesAsOneLineOfJson() throws Exception {
    HttpRequest watch =
        request("/v3/watch").POST(HttpRequest.BodyPublishers.ofString(CREATE)).build();
    try (Stream<String> lines = HTTP.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
      assertThat(lines.skip(1).limit(2).map(LargeRevisionWaysTest::events))
          .containsExactly(KEYS, 1);
    }
  }

  private static int events(String message) {
    return new JsonObject(message).getJsonObject("result").getJsonArray("events").size();
  }

  @Test
  void comesAsOneMessageOfAWebSocket() {
    WebSocketClient client =
        member
            .vertx()
            .createWebSocketClient(new WebSocketClientOptions().setMaxMessageSize(1 << 25));
    WebSocket socket = await(client.connect(member.port(), "127.0.0.1", "/v3/watch"));
    Promise<String> first = Promise.promise();
    socket.textMessageHandler(
        text -> {
          if (text.contains("events")) {
            first.tryComplete(text);
          }
        });
    socket.writeTextMessage(CREATE);

    assertThat(events(await(first.future()))).isEqualTo(KEYS);
    await(client.close());
  }

  @Test
  void comesAsOneServerSentEventWithItsIdLast() throws Exception {
    HttpRequest watch = request("/v1/watch?prefix=a&from=202&previous=true").build();
    try (Stream<String> lines = HTTP.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
      List<String> event = lines.dropWhile(line -> !line.equals("event: change")).limit(5).toList();

      assertThat(new JsonObject(event.get(1).substring(6)).getJsonArray("changes").size())
          .isEqualTo(KEYS);
      assertThat(event.subList(2, 5)).containsExactly("id: 202", "", "id: 203");
    }
  }

  @Test
  void comesAsOneEventToAnEmbeddedClientAndOverTheEventBus() {
    BalsaClient overBus = BalsaClient.onEventBus(member.vertx(), 7_000);
    for (BalsaClient client : List.of(member.client(), overBus)) {
      List<WatchEvent> events = new CopyOnWriteArrayList<>();
      Promise<Void> both = Promise.promise();
      await(client.watch(WatchOptions.ofPrefix("a").setFrom(DELETE).setPrevious(true)))
          .exceptionHandler(both::tryFail)
          .handler(
              event -> {
                events.add(event);
                if (event.revision() > DELETE) {
                  both.complete();
                }
              });
      await(both.future());

      assertThat(events).extracting(WatchEvent::revision).containsExactly(DELETE, DELETE + 1);
      assertThat(events.get(0).changes())
          .hasSize(KEYS)
          .allMatch(change -> change.previous().value().length() == 100_000);
    }
    await(overBus.close());
  }
}
