package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Consistency;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.Txn;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.RecordingProxy;
import io.balsa.kit.RecordingProxy.Relayed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.protocol.BinaryPages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests binary pages and their growth between a real client and a real member. */
@Tag("extended")
class GrowingPagesTest {
  private static final int MIB = 1 << 20;
  private static final int SMALL_KEYS = 12_000;
  private static final int LARGE_KEYS = 24;

  @TempMember private static TestMember member;
  private static long oldRevision;

  private final List<BalsaClient> clients = new ArrayList<>();
  private final RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port());
  private final RecordingProxy jsonProxy =
      new RecordingProxy(member.vertx(), member.port()).jsonOnly();
  private final FaultyProxy network = FaultyProxy.start(member.vertx(), member.port());

  @BeforeAll
  static void fill() {
    member.awaitReady();
    BalsaClient client = member.client();
    fillSmall("small/");
    for (int i = 0; i < LARGE_KEYS; i++) {
      await(
          client.put("large/" + (100 + i), Buffer.buffer(String.valueOf(i % 10).repeat(300_000))));
    }
    Buffer binary = Buffer.buffer(new byte[] {0, (byte) 0xff, (byte) 0xc3, '"', '\n'});
    Lease lease = await(client.lease(600));
    await(client.put(Buffer.buffer("odd/").appendBuffer(binary), binary, new PutOptions()));
    await(client.put("odd/empty", ""));
    await(client.put(Buffer.buffer("odd/leased"), binary, new PutOptions().setLeaseId(lease.id())));
    oldRevision = await(client.put("odd/text", "größe 😀")).revision();
    await(client.put("odd/text", "second version"));
    await(client.put("odd/x", Buffer.buffer(new byte[700_000])));
    await(client.put("odd/y", Buffer.buffer(new byte[700_000]))); // The page now comes in parts.
  }

  private static void fillSmall(String prefix) {
    for (int from = 0; from < SMALL_KEYS; from += 100) {
      Txn puts = new Txn();
      for (int i = from; i < from + 100; i++) {
        puts = puts.then(Operation.put(smallKey(prefix, i), "v".repeat(200)));
      }
      await(member.client().txn(puts));
    }
  }

  private static String smallKey(String prefix, int number) {
    return prefix + (100_000 + number);
  }

  @AfterEach
  void close() {
    clients.forEach(client -> await(client.close()));
    proxy.close();
    jsonProxy.close();
    network.stop();
  }

  private BalsaClient connect(String url) {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(url));
    clients.add(BalsaClient.create(member.vertx(), options));
    return clients.get(clients.size() - 1);
  }

  private static RangeOptions prefix(String prefix) {
    return new RangeOptions().setPrefix(Buffer.buffer(prefix));
  }

  private static Future<List<KeyValue>> list(BalsaClient client, RangeOptions options) {
    return client.scan(options).collect(Collectors.toList());
  }

  private static List<Relayed> pages(RecordingProxy of) {
    return of.relayed("/v1/kv?");
  }

  /** Returns the sizes of the pages that the proxy relays during some reads. */
  private List<Integer> pageSizesOf(Runnable reads) {
    int before = pages(proxy).size();
    reads.run();
    return pages(proxy).stream().skip(before).map(Relayed::responseBytes).toList();
  }

  /** Lists until the client reads a large page. A busy machine may slow the first pages down. */
  private void awaitLargePage(BalsaClient client) {
    until(
        "a page is large",
        () ->
            pageSizesOf(() -> await(list(client, prefix("large/")))).stream()
                .anyMatch(bytes -> bytes > 3 * MIB));
  }

  @Test
  void bothEncodingsGiveTheSamePagesForEveryOption() {
    BalsaClient binary = connect(proxy.url());
    BalsaClient json = connect(jsonProxy.url());
    List<RangeOptions> all = new ArrayList<>(List.of(prefix("missing/")));
    for (int bits = 0; bits < 16; bits++) {
      all.add(
          prefix("odd/")
              .setKeysOnly((bits & 1) != 0)
              .setLimit((bits & 2) != 0 ? 2 : 100)
              .setRevision((bits & 4) != 0 ? oldRevision : 0)
              .setConsistency(
                  (bits & 8) != 0 ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE));
    }

    for (RangeOptions options : all) {
      do {
        RangeResult page = await(binary.range(options));
        assertThat(page).isEqualTo(await(json.range(options)));
        assertThat(page).isEqualTo(await(member.client().range(options)));
        options.setAfter(page.next());
      } while (options.getAfter() != null);
    }

    assertThat(pages(proxy)).map(Relayed::contentType).containsOnly(BinaryPages.MEDIA_TYPE);
    assertThat(pages(jsonProxy)).map(Relayed::contentType).containsOnly("application/json");
  }

  @Test
  void aScanAcrossGrowingPagesHasOneRevisionNoGapAndNoRepeat() {
    fillSmall("changing/");
    List<KeyValue> items = new CopyOnWriteArrayList<>();
    Promise<Void> ended = Promise.promise();
    ReadStream<KeyValue> scan = connect(proxy.url()).scan("changing/").pause();
    scan.exceptionHandler(ended::fail).endHandler(ended::complete).handler(items::add).fetch(1);
    until("the first page has arrived", () -> items.size() == 1);

    await(member.client().put(smallKey("changing/", 40), "changed"));
    await(member.client().put(smallKey("changing/", 5_000) + "new", "new"));
    await(member.client().delete(smallKey("changing/", SMALL_KEYS - 1)));
    scan.resume();
    await(ended.future());

    assertThat(items.stream().map(KeyValue::keyText).toList())
        .isEqualTo(IntStream.range(0, SMALL_KEYS).mapToObj(i -> smallKey("changing/", i)).toList());
    assertThat(items).allMatch(item -> item.value().length() == 200);
    assertThat(pages(proxy)).as("12 pages of 1,000 keys would be needed").hasSizeBetween(3, 9);
  }

  @Test
  void aRepeatedListOfManyKeysTakesOnePage() {
    BalsaClient client = connect(proxy.url());

    until(
        "one page suffices",
        () ->
            pageSizesOf(() -> assertThat(await(list(client, prefix("small/")))).hasSize(SMALL_KEYS))
                    .size()
                == 1);
  }

  @Test
  void aScanThatMayStopEarlyStartsWithASmallPage() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);

    assertThat(pageSizesOf(() -> take(client.scan("small/"), 1)))
        .singleElement()
        .matches(bytes -> bytes < 8_000);
    assertThat(pageSizesOf(() -> take(client.scan("large/"), 1)))
        .singleElement()
        .matches(bytes -> bytes < MIB);
  }

  private static ReadStream<KeyValue> take(ReadStream<KeyValue> scan, int count) {
    List<KeyValue> items = new CopyOnWriteArrayList<>();
    scan.pause().handler(items::add).fetch(count);
    until("the items have arrived", () -> items.size() == count);
    return scan;
  }

  @Test
  void aLimitThatTheCallerHasSetIsObeyed() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);

    // The default of getLimit() counts too, if it was set.
    assertThat(pageSizesOf(() -> await(list(client, prefix("small/100").setLimit(100)))))
        .hasSize(10);
    assertThat(pageSizesOf(() -> await(list(client, prefix("small/100"))))).hasSize(1);
    assertThat(await(client.range(prefix("small/"))).items()).hasSize(100);
  }

  @Test
  void withoutTheAcceptHeaderNoPageIsRefusedAndNoPageIsLarge() {
    BalsaClient client = connect(jsonProxy.url());

    for (int round = 0; round < 2; round++) {
      assertThat(await(list(client, prefix("large/")))).hasSize(LARGE_KEYS);
      assertThat(await(list(client, prefix("small/")))).hasSize(SMALL_KEYS);
    }

    assertThat(pages(jsonProxy))
        .allMatch(page -> page.status() == 200 && page.responseBytes() < MIB);
  }

  @Test
  void whileAPausedScanHoldsALargePageOtherReadersGetOrdinaryPages() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);
    ReadStream<KeyValue> paused = take(client.scan("large/"), 4); // One item of the second page.

    assertThat(pageSizesOf(() -> await(list(client, prefix("large/")))))
        .allMatch(bytes -> bytes < MIB);

    paused.handler(null);
    awaitLargePage(client);
  }

  @Test
  void aMirrorLoadsALargePageInEventsOfOrdinarySize() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);
    List<WatchEvent> events = new CopyOnWriteArrayList<>();

    List<Integer> pageSizes =
        pageSizesOf(
            () ->
                await(
                    client.mirror(WatchOptions.ofPrefix("small/")).handler(events::add).synced()));

    assertThat(pageSizes.get(0)).isGreaterThan(MIB);
    assertThat(events).allMatch(event -> event.changes().size() <= 1_000);
    assertThat(
            events.stream()
                .flatMap(event -> event.changes().stream())
                .map(change -> change.item().keyText())
                .toList())
        .isEqualTo(IntStream.range(0, SMALL_KEYS).mapToObj(i -> smallKey("small/", i)).toList());
    awaitLargePage(client); // The mirror is still open, but has released its page.
  }

  @Test
  void otherTasksOfTheEventLoopRunBetweenTheItemsOfALargePage() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);
    List<Integer> itemsPerTask = new CopyOnWriteArrayList<>();
    AtomicInteger items = new AtomicInteger();
    Function<KeyValue, KeyValue> counted =
        item -> {
          if (items.getAndIncrement() == 0) {
            Vertx.currentContext().runOnContext(none -> itemsPerTask.add(items.getAndSet(0)));
          }
          return item;
        };

    await(client.scan("small/").collect(Collectors.mapping(counted, Collectors.counting())));

    assertThat(itemsPerTask).isNotEmpty().allMatch(count -> count <= 1_000);
  }

  @Test
  void allItemsOfALargePageArriveOnTheReadersThread() {
    BalsaClient client = connect(proxy.url());
    awaitLargePage(client);
    Collector<KeyValue, ?, Set<Thread>> threads =
        Collectors.mapping(item -> Thread.currentThread(), Collectors.toSet());

    for (int i = 0; i < 2; i++) { // At least one of the two event loops is not the client's.
      await(
          member
              .vertx()
              .deployVerticle(
                  context ->
                      client
                          .scan("small/")
                          .collect(threads)
                          .map(used -> assertThat(used).containsExactly(Thread.currentThread()))));
    }
  }

  @Test
  void aListAndALeaseSurviveWhenTheNetworkBecomesTooSlowForLargePages() {
    // This client sends its renewals on the connection that carries the pages.
    try (BalsaStore store = BalsaStore.connect(network.url())) {
      io.balsa.jdk.Lease lease = store.lease(Duration.ofSeconds(6));
      for (int round = 0; round < 3; round++) {
        store.list("large/");
      }
      network.narrow(1_000_000); // The whole range now takes longer than a call may take.

      assertThat(store.list("large/")).hasSize(LARGE_KEYS);
      assertThat(lease.lost().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void anotherCallDoesNotWaitForTheRestOfALargePage() {
    BalsaClient client = connect(network.url());
    // The client sizes its windows by the rate and by the shortest round trip that it has seen. A
    // busy machine must not make the member look distant: four round trips of 10 ms at 50 MB/s
    // still fit into the window for a nearby member, which is 2 MiB.
    until("a call takes under 10 ms", () -> timeOfAGet(client).toMillis() < 10);
    network.narrow(50_000_000);
    for (int round = 0; round < 3; round++) {
      await(list(client, prefix("large/")));
    }
    network.narrow(2_000_000);
    long start = network.relayedBytes();
    Future<?> listed = list(client, prefix("large/"));
    until("the page is arriving", () -> network.relayedBytes() > start + 100_000);

    Future<Long> bytesAhead =
        Future.future(
            answered ->
                member
                    .vertx()
                    .runOnContext(
                        none -> {
                          long before = network.relayedBytes();
                          client
                              .get("odd/text")
                              .map(item -> network.relayedBytes() - before)
                              .onComplete(answered);
                        }));

    assertThat(await(bytesAhead)).isLessThan(4 * MIB);
    network.narrow(0);
    await(listed);
  }

  private static Duration timeOfAGet(BalsaClient client) {
    long start = System.nanoTime();
    await(client.get("odd/text"));
    return Duration.ofNanos(System.nanoTime() - start);
  }
}
