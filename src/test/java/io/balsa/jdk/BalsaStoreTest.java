package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.failure;
import static io.balsa.jdk.Stores.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.client.RefusedException;
import io.balsa.kit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys, transactions, watches, leases and counters, embedded and over the network. */
class BalsaStoreTest {
  private static final AtomicInteger PREFIXES = new AtomicInteger();

  private static BalsaMember member;
  private static BalsaStore remote;

  private final String prefix = "test" + PREFIXES.incrementAndGet() + "/";
  private final String key = prefix + "k";

  @BeforeAll
  static void start(@TempDir Path directory) {
    member = BalsaMember.start(Stores.settings(directory));
    remote = BalsaStore.connect(Stores.url(member));
  }

  @AfterAll
  static void stop() {
    remote.close();
    member.close();
  }

  static List<String> stores() {
    return List.of("embedded", "remote");
  }

  private static BalsaStore store(String kind) {
    return kind.equals("embedded") ? member : remote;
  }

  @ParameterizedTest
  @MethodSource("stores")
  void writesReadsAndDeletesText(String kind) {
    BalsaStore store = store(kind);
    assertThat(store.get(key)).isEmpty();

    long created = store.put(key, "one");
    long changed = done(store.putAsync(key, "grüß 世界"));

    Item item = store.get(key).orElseThrow();
    assertThat(List.of(item.key(), item.text())).containsExactly(key, "grüß 世界");
    assertThat(List.of(item.createRevision(), item.modRevision(), item.version()))
        .containsExactly(created, changed, 2L);
    assertThat(done(store.getAsync(key))).contains(item);
    assertThat(store.delete(key)).isTrue();
    assertThat(done(store.deleteAsync(key))).isFalse();
  }

  @ParameterizedTest
  @MethodSource("stores")
  void copiesBinaryKeysAndValues(String kind) {
    BalsaStore store = store(kind);
    byte[] binary = {-1, 0, -2};
    byte[] value = {0, -128};

    CompletionStage<Long> put = store.putAsync(binary, value);
    value[0] = 9;
    done(put);

    Item item = store.get(binary).orElseThrow();
    item.bytes()[1] = 9;
    assertThat(item.keyBytes()).containsExactly(-1, 0, -2);
    assertThat(item.bytes()).containsExactly(0, -128);
    assertThat(store.delete(binary)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 64, 65, 1_100})
  void listsAndScansAtOneRevision(int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + (10_000 + i)).toList();
    keys.stream().map(each -> member.putAsync(each, "v")).toList().forEach(Stores::done);
    assertThat(remote.list(prefix)).map(Item::key).isEqualTo(keys);

    List<String> scanned = new ArrayList<>();
    remote
        .scan(prefix)
        .forEach(
            item -> {
              if (scanned.isEmpty()) {
                assertThat(member.deletePrefix(prefix)).isEqualTo(count);
              }
              scanned.add(item.key());
            });

    assertThat(scanned).isEqualTo(keys);
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aTransactionTakesOneBranch(String kind) {
    BalsaStore store = store(kind);
    Txn create =
        new Txn()
            .when(Condition.missing(key))
            .then(Operation.put(key, "first"), Operation.put(key + "2", new byte[] {1}))
            .otherwise(Operation.getPrefix(prefix, 1), Operation.deletePrefix(prefix));

    TxnResult first = store.txn(create);
    TxnResult second = done(store.txnAsync(create));

    assertThat(first.succeeded()).isTrue();
    assertThat(second.succeeded()).isFalse();
    assertThat(second.results()).map(OperationResult::count).containsExactly(2L, 2L);
    assertThat(second.results().get(0).items()).map(Item::text).containsExactly("first");
    assertThat(second.results().get(0).items())
        .map(Item::modRevision)
        .containsExactly(first.revision());
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aFailureHasTheCallersStack(String kind) {
    String tooLong = "k".repeat(5_000);

    List<Throwable> failures =
        List.of(
            catchThrowable(() -> store(kind).put(tooLong, "v")),
            failure(store(kind).putAsync(tooLong, "v")));

    for (Throwable failure : failures) {
      assertThat(failure).isInstanceOf(RefusedException.class).hasMessageContaining("4096");
      assertThat(failure.getStackTrace())
          .extracting(StackTraceElement::getMethodName)
          .contains("aFailureHasTheCallersStack");
    }
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aListenerMayBlockAndThrow(String kind) throws InterruptedException {
    BalsaStore store = store(kind);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    CompletableFuture<Void> written = new CompletableFuture<>();
    try (LogLines log = LogLines.of(Delivery.class.getPackage());
        Subscription watch =
            store.watch(
                Watch.key(key),
                event -> {
                  written.join();
                  String value = event.changes().get(0).item().text();
                  seen.add(value + " " + store.get(key).orElseThrow().text());
                  if (value.equals("3")) {
                    throw new AssertionError("from the listener");
                  }
                })) {
      IntStream.range(0, 40).forEach(i -> store.put(key, "" + i));
      written.complete(null);

      for (int i = 0; i < 40; i++) {
        assertThat(next(seen)).isEqualTo(i + " 39");
      }
      assertThat(log.count("WARN", "listener failed")).isEqualTo(1);
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void aWatchReplaysHistoryAndEndsWhenClosed() throws InterruptedException {
    member.put(key, "old");
    long from = member.put(key, "new");
    member.delete(key);
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    Subscription watch = remote.watch(Watch.prefix(prefix).from(from).withPrevious(), events::add);

    Event put = next(events);
    assertThat(put.revision()).isEqualTo(from);
    assertThat(put.changes().get(0).previous()).map(Item::text).contains("old");
    assertThat(next(events).changes().get(0).isDelete()).isTrue();
    watch.close();
    member.put(key, "unseen");
    done(watch.ended());
    assertThat(events).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aMirrorIsLoadedWhenItIsReturned(String kind) throws InterruptedException {
    member.txn(new Txn().then(Operation.put(prefix + "a", "1"), Operation.put(prefix + "b", "2")));
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    try (Mirror mirror = store(kind).mirror(prefix, events::add)) {
      assertThat(mirror.items()).map(Item::text).containsExactly("1", "2");
      assertThat(events.remove().changes()).hasSize(2);

      member.txn(new Txn().then(Operation.delete(prefix + "a"), Operation.put(prefix + "c", "3")));
      next(events);

      assertThat(mirror.get(prefix + "a")).isEmpty();
      assertThat(mirror.get(prefix + "c")).map(Item::text).contains("3");
    }
  }

  @ParameterizedTest
  @MethodSource("stores")
  void keysEndWithTheirLease(String kind) {
    BalsaStore store = store(kind);
    Lease lease = store.lease(Duration.ofMillis(9_001));
    store.put(key, "v", lease);
    assertThat(lease.ttl()).hasSeconds(10);
    assertThat(store.get(key).orElseThrow().leaseId()).contains(lease.id());

    lease.close();

    assertThat(store.get(key)).isEmpty();
    assertThat(lease.lost().toCompletableFuture()).isNotDone();
    assertThatThrownBy(() -> store.lease(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("ttl: found PT0S, expected a positive duration");
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aSessionCountsAndClosesAlone(String kind) {
    BalsaStore session = store(kind).exactlyOnce(Duration.ofSeconds(10));
    Counter counter = session.counter(kind);

    assertThat(counter.increment()).isEqualTo(1);
    assertThat(done(counter.addAsync(-5))).isEqualTo(-4);
    assertThat(counter.compareAndSet(0, 7)).isFalse();
    assertThat(counter.compareAndSet(-4, 7)).isTrue();
    session.close();

    assertThatThrownBy(counter::get).hasMessage("the client is closed");
    assertThat(store(kind).counter(kind).get()).isEqualTo(7);
  }

  @Test
  void aStagesCallbackMayBlock() {
    CompletableFuture<String> read = new CompletableFuture<>();
    Hold hold = done(member.lock("callback").lockAsync());
    member
        .lock("callback")
        .lockAsync()
        .thenAccept(
            second -> {
              second.close();
              read.complete(Thread.currentThread().getName());
            });

    hold.close();

    assertThat(done(read)).startsWith("balsa-callback-");
  }

  @Test
  void reportsTheMembersStatus() {
    member.get(key);

    Status status = remote.status();

    assertThat(status.name()).isEqualTo("default");
    assertThat(status.isLeader()).isTrue();
    assertThat(status.leaderId()).contains(member.status().id());
  }
}
