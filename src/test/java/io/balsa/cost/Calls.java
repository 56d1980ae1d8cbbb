package io.balsa.cost;

import static io.balsa.kit.Await.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.WatchOptions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The steps that many scenarios share. Each method blocks until its calls have succeeded. */
final class Calls {
  static final String VALUE = "0123456789".repeat(10);

  private static final int CONCURRENT_CALLS = 50;
  private static final int PUTS_PER_TXN = 100;

  private Calls() {}

  /** Makes the calls one after the other, and returns their results. */
  static <T> List<T> inTurn(int count, IntFunction<Future<T>> call) {
    return IntStream.range(0, count).mapToObj(i -> await(call.apply(i))).toList();
  }

  /** Makes the calls in concurrent groups, and returns their results. */
  static <T> List<T> concurrently(int count, IntFunction<Future<T>> call) {
    List<T> results = new ArrayList<>();
    for (int first = 0; first < count; first += CONCURRENT_CALLS) {
      int end = Math.min(count, first + CONCURRENT_CALLS);
      results.addAll(await(Future.all(IntStream.range(first, end).mapToObj(call).toList())).list());
    }
    return results;
  }

  /** Returns a key with the prefix {@code k/}. Keys sort by their numbers. */
  static String key(int number) {
    return "k/" + (1_000_000 + number);
  }

  /** Puts the keys with the numbers from 0 to {@code count - 1}. */
  static void fill(BalsaClient client, int count) {
    fill(client, count, VALUE);
  }

  static void fill(BalsaClient client, int count, String value) {
    for (int first = 0; first < count; first += PUTS_PER_TXN) {
      Txn txn = new Txn();
      for (int i = first; i < Math.min(count, first + PUTS_PER_TXN); i++) {
        txn.then(Operation.put(key(i), value));
      }
      await(client.txn(txn));
    }
  }

  /**
   * Opens a watch, and returns the number of changes that it has delivered. A scenario waits for
   * that number instead of polling the cluster, which would add requests on a slow machine.
   */
  static AtomicInteger countChanges(BalsaClient client, WatchOptions options) {
    AtomicInteger changes = new AtomicInteger();
    await(client.watch(options)).handler(event -> changes.addAndGet(event.changes().size()));
    return changes;
  }
}
