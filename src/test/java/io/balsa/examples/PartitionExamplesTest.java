package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.client.BalsaClient;
import io.reactivex.rxjava3.core.Single;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.rxjava3.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the guide's two examples of partitions through a move and a change of the count, and checks
 * what reaches their output. A record is a number, and its key is that number modulo 48.
 */
@Tag("extended")
class PartitionExamplesTest {
  private static final int KEYS = 48;
  private static final int BATCH = 96;
  private static final int RECORDS = 5 * BATCH;

  @TempMember private static TestMember member;

  private final Output output = new Output();
  private final List<BalsaStore> stores = new ArrayList<>();
  private final List<String> verticles = new ArrayList<>();
  private final Set<Integer> outbox = new ConcurrentSkipListSet<>();

  /** Stands for a database that keeps a fencing token for each key, as the guide advises. */
  private static final class Output {
    private final Map<Integer, Long> tokens = new HashMap<>();
    private final List<Integer> records = new ArrayList<>();

    synchronized boolean write(int record, long token) {
      return tokens.merge(record % KEYS, token, Math::max) == token && records.add(record);
    }

    synchronized long tokenOf(int key) {
      return tokens.get(key);
    }

    synchronized List<Integer> records() {
      return List.copyOf(records);
    }

    void awaitDistinct(int count) {
      until(count + " records arrive", () -> Set.copyOf(records()).size() == count);
    }
  }

  @AfterEach
  void stop() {
    stores.forEach(BalsaStore::close);
    verticles.forEach(id -> await(member.vertx().undeploy(id)));
    await(member.client().deletePrefix(Buffer.buffer("checkpoint/")));
  }

  private static List<Integer> numbers(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private static void assertNoBusyLoop(AtomicInteger polls, int partitions) {
    long beganNanos = System.nanoTime();
    polls.set(0);
    until("idle partitions poll again", () -> polls.get() > partitions);
    int seen = polls.get();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
    assertThat((long) seen).isLessThanOrEqualTo(partitions * (seconds + 3));
  }

  // ---- The feed

  private void startFeed(int count, FeedProcessor.Feed feed) {
    stores.add(BalsaStore.connect(member.url()));
    FeedProcessor.start(stores.getLast(), count, feed);
  }

  private long process(int partition, int count, long offset, long token) {
    int end = Math.min((int) offset + BATCH, RECORDS);
    IntStream.range((int) offset, end)
        .filter(record -> record % count == partition)
        .forEach(record -> output.write(record, token));
    return end;
  }

  @Test
  void aFeedRepeatsNoBatchThatEndsDuringAMove() {
    CountDownLatch moved = new CountDownLatch(1);
    AtomicInteger polls = new AtomicInteger();
    startFeed(
        24,
        (partition, count, offset, token) -> {
          polls.incrementAndGet();
          long next = process(partition, count, offset, token);
          try {
            moved.await();
          } catch (InterruptedException e) { // Like a blocking socket, the batch takes no notice.
            Thread.currentThread().interrupt();
          }
          return next;
        });
    output.awaitDistinct(BATCH);

    startFeed(24, this::process);
    output.awaitDistinct(BATCH + (RECORDS - BATCH) / 2);
    moved.countDown();

    output.awaitDistinct(RECORDS);
    assertThat(output.records()).hasSize(RECORDS);
    assertNoBusyLoop(polls, 12);
  }

  @Test
  void aFeedSkipsNoRecordAtAChangeOfTheCountAndFencesTheFormerOwners() {
    // Partitions 0 to 11 reach the end of the feed, while the others stay after their first batch.
    startFeed(
        24,
        (partition, count, offset, token) ->
            partition >= 12 && offset > 0 ? offset : process(partition, count, offset, token));
    output.awaitDistinct(BATCH + (RECORDS - BATCH) / 2);
    long frozenOwnersToken = output.tokenOf(20);

    startFeed(16, this::process);
    startFeed(16, this::process);

    output.awaitDistinct(RECORDS);
    assertThat(output.write(20, frozenOwnersToken)).isFalse();
  }

  // ---- The outbox

  private void startRelay(int count, OutboxRelay.Outbox rows) {
    Vertx vertx = Vertx.newInstance(member.vertx());
    BalsaClient balsa = BalsaClient.newInstance(member.client());
    verticles.add(
        await(
            member
                .vertx()
                .deployVerticle(
                    context ->
                        Future.succeededFuture(OutboxRelay.start(vertx, balsa, count, rows)))));
  }

  /** Relays the partition's oldest row, and completes at once. */
  private Single<Integer> relay(int partition, int count, long token) {
    List<Integer> rows = outbox.stream().filter(row -> row % count == partition).limit(1).toList();
    rows.stream().filter(row -> output.write(row, token)).forEach(outbox::remove);
    return Single.just(rows.size());
  }

  @Test
  void anOutboxStaysInOrderThroughAMoveAndAChangeOfTheCount() {
    Set<Integer> moved = ConcurrentHashMap.newKeySet();
    AtomicInteger polls = new AtomicInteger();
    outbox.addAll(numbers(0, RECORDS));
    startRelay(24, this::relay);
    output.awaitDistinct(RECORDS);

    outbox.addAll(numbers(RECORDS, 2 * RECORDS));
    startRelay(
        24,
        (partition, count, token) -> {
          moved.add(partition);
          return relay(partition, count, token);
        });
    until("half of the partitions move", () -> moved.size() == 12);
    long frozenOwnersToken = output.tokenOf(20);

    for (int i = 0; i < 3; i++) {
      startRelay(
          16,
          (partition, count, token) -> {
            polls.incrementAndGet();
            return relay(partition, count, token);
          });
    }
    until("the count changes", () -> polls.get() > 0);
    outbox.addAll(numbers(2 * RECORDS, 3 * RECORDS));

    output.awaitDistinct(3 * RECORDS);
    assertThat(output.records()).hasSize(3 * RECORDS);
    for (int key : numbers(0, KEYS)) {
      assertThat(output.records().stream().filter(row -> row % KEYS == key)).isSorted();
    }
    assertThat(output.write(20, frozenOwnersToken)).isFalse();
    assertNoBusyLoop(polls, 16);
  }

  @Test
  void anOutboxWhoseBatchesCompleteAtOnceStarvesNoPartition() {
    startRelay(
        24,
        (partition, count, token) -> {
          output.write(partition, token);
          return Single.just(1);
        });

    output.awaitDistinct(24);
  }
}
