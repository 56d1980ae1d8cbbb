package io.balsa.client.link.http;

import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Condition;
import io.balsa.client.Consistency;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.RecordingProxy;
import io.balsa.kit.RecordingProxy.Relayed;
import io.balsa.kit.Seed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that the client moves values without base64, which would add a third to their bytes, and
 * what it does behind a proxy that allows only JSON.
 */
class BinaryValuesTest {
  @TempMember private static TestMember member;

  private final Random random = Seed.random(getClass());
  private final List<BalsaClient> clients = new ArrayList<>();
  private final RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port());
  private final FaultyProxy network = FaultyProxy.start(member.vertx(), member.port());

  @BeforeAll
  static void awaitMember() {
    member.awaitReady();
  }

  @AfterEach
  void close() {
    clients.forEach(client -> await(client.close()));
    proxy.close();
    network.stop();
  }

  @Test
  void aBatchCarriesAValueAsItIs() {
    BalsaClient client = batchingClient();
    Buffer value = value(9_000);

    Relayed put = onlyRequestOf(() -> client.put("batched", value));

    assertThat(put.uri()).startsWith("/v1/batch");
    assertThat(put.requestBytes()).isBetween(9_000, 9_200);
    assertThat(await(member.client().get("batched")).value()).isEqualTo(value);
  }

  @Test
  void aLargeValueIsReadWithOneRequest() {
    BalsaClient client = batchingClient();
    await(member.client().put("large", value(1_400_000)));
    KeyValue stored = await(member.client().get("large"));
    List<KeyValue> read = new CopyOnWriteArrayList<>();

    Relayed get = onlyRequestOf(() -> client.get("large").onSuccess(read::add));

    assertThat(read).containsExactly(stored);
    assertThat(get.responseBytes()).isBetween(1_400_000, 1_400_200);
  }

  @Test
  void theAnswerToAWriteDoesNotWaitBehindALargeValue() {
    BalsaClient client = batchingClient();
    await(member.client().put("in the way", value(100_000)));
    GetOptions atOnce = new GetOptions().setConsistency(Consistency.SERIALIZABLE);
    List<String> answered = new CopyOnWriteArrayList<>();

    onlyRequestOf(
        () ->
            Future.all(
                client
                    .get(Buffer.buffer("in the way"), atOnce)
                    .onSuccess(item -> answered.add("get")),
                client.put("urgent", "v").onSuccess(done -> answered.add("put"))));

    assertThat(answered).containsExactly("put", "get");
  }

  @Test
  void aTransactionCarriesItsValuesAsTheyAreInBothDirections() {
    BalsaClient client = connect(proxy.url());
    Buffer value = value(300_000);
    await(member.client().put("compared", value));

    TxnResult result = await(client.txn(copyAndRead("copied", value)));

    assertThat(result.succeeded()).isTrue();
    assertThat(itemOf(result)).isEqualTo(await(member.client().get("copied")));
    assertThat(itemOf(result).value()).isEqualTo(value);
    Relayed txn = proxy.relayed("/v1/txn").get(0);
    assertThat(txn.requestBytes()).isBetween(600_000, 600_400);
    assertThat(txn.responseBytes()).isBetween(300_000, 300_400);
  }

  @Test
  void aWatchCarriesValuesAsTheyAreAlsoInARevisionThatComesInParts() {
    Txn puts = new Txn();
    for (int i = 0; i < 60; i++) {
      puts = puts.then(Operation.put("watched/" + i, value(20_000)));
    }
    long from = await(member.client().txn(puts)).revision();
    await(member.client().put("watched/0", value(20_000)));
    await(member.client().deletePrefix(Buffer.buffer("watched/")));
    WatchOptions options = WatchOptions.ofPrefix("watched/").setFrom(from).setPrevious(true);

    assertThat(threeEvents(connect(network.url()), options))
        .isEqualTo(threeEvents(member.client(), options));
    assertThat(network.relayedBytes()).isBetween(122 * 20_000L, 130 * 20_000L);
  }

  @Test
  void aBackupCarriesItsBytesAsTheyAre() {
    await(member.client().put("saved", value(1_000_000)));

    long bytes =
        await(
            connect(network.url())
                .admin()
                .backup()
                .collect(Collectors.summingLong(Buffer::length)));

    assertThat(network.relayedBytes()).isBetween(bytes, bytes + bytes / 20);
  }

  @Test
  void callsGoAloneIfAProxyDropsAccept() {
    BalsaClient client = connect(proxy.jsonOnly().url());
    Buffer value = value(9_000);
    until(
        "an empty batch was answered",
        () -> await(client.get("missing")) == null && !proxy.relayed("/v1/batch").isEmpty());

    await(client.put("alone", value));

    assertThat(await(client.get("alone")).value()).isEqualTo(value);
    assertThat(proxy.relayed("/v1/batch")).allMatch(batch -> batch.requestBytes() == 0);
  }

  @Test
  void aBackupInJsonFailsWithTheCause() {
    BalsaClient client = connect(proxy.jsonOnly().url());

    assertThat(failure(client.admin().backup().collect(Collectors.counting())))
        .hasMessageContainingAll("responds with application/json", "pass on the header Accept");
  }

  @Test
  void aWatchInServerSentEventsFailsAtOnceWithTheCause() {
    TestServer server =
        new TestServer(
            member.vertx(),
            request ->
                request
                    .response()
                    .setChunked(true)
                    .putHeader("content-type", "text/event-stream")
                    .write(": alive\n\n"));
    try {
      assertThat(failure(connect(server.url()).watch(WatchOptions.ofKey("k").setFrom(1))))
          .hasMessageContainingAll("responds with text/event-stream", "pass on the header Accept");
      assertThat(server.requests)
          .filteredOn(request -> request.path().equals("/v1/watch"))
          .hasSize(1);
    } finally {
      server.close();
    }
  }

  @Test
  void aProxyThatRefusesABinaryTransactionGetsItAsJson() {
    BalsaClient client = connect(proxy.jsonOnly().url());
    Buffer value = value(300_000);
    await(member.client().put("compared", value));

    KeyValue copy = itemOf(await(client.txn(copyAndRead("copied as JSON", value))));
    await(client.txn(new Txn().then(Operation.get("only text"))));

    assertThat(copy.value()).isEqualTo(value);
    assertThat(copy.version()).isEqualTo(1);
    assertThat(proxy.relayed("/v1/txn")).map(Relayed::status).containsExactly(415, 200, 200);
  }

  @Test
  void theCallsOfARefusedBinaryBatchAreSentAlone() {
    BalsaClient client = batchingClient();
    Buffer value = value(100);
    proxy.jsonOnly();

    assertThat(await(client.put("rebalanced", value)).version()).isEqualTo(1);

    assertThat(await(client.get("rebalanced")).value()).isEqualTo(value);
    assertThat(proxy.relayed("/v1/batch?binary")).last().returns(415, Relayed::status);
  }

  private static Txn copyAndRead(String key, Buffer value) {
    return new Txn()
        .when(Condition.valueIs("compared", value))
        .then(Operation.nested(new Txn().then(Operation.put(key, value))))
        .then(Operation.get(key));
  }

  private static KeyValue itemOf(TxnResult copyAndRead) {
    return copyAndRead.results().get(1).items().get(0);
  }

  private static List<WatchEvent> threeEvents(BalsaClient client, WatchOptions options) {
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    await(client.watch(options)).handler(events::add);
    until("the events have arrived", () -> events.size() == 3);
    return events;
  }

  /**
   * Makes calls in one turn of an event loop, and returns the one request that they have caused.
   */
  private Relayed onlyRequestOf(Supplier<Future<?>> calls) {
    int before = proxy.relayed("/").size();
    Promise<Future<?>> started = Promise.promise();
    member.vertx().runOnContext(none -> started.complete(calls.get()));
    await(await(started.future()));
    assertThat(proxy.relayed("/")).hasSize(before + 1);
    return proxy.relayed("/").get(before);
  }

  /** Returns a client that has learned that its endpoint takes batches. */
  private BalsaClient batchingClient() {
    BalsaClient client = connect(proxy.url());
    until(
        "a call travels in a batch",
        () ->
            await(client.get("missing")) == null
                && proxy.relayed("/v1/batch").stream().anyMatch(each -> each.requestBytes() > 0));
    return client;
  }

  private BalsaClient connect(String url) {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(url));
    clients.add(BalsaClient.create(member.vertx(), options));
    return clients.get(clients.size() - 1);
  }

  private Buffer value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    bytes[0] = (byte) 0xff; // Never UTF-8.
    return Buffer.buffer(bytes);
  }
}
