package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** The calls of an {@link AotTraining}: those that applications make most often. */
final class TrainingCalls {
  // With these, the methods of a put or a get run often enough for the optimizing compiler.
  private static final int ROUNDS = 100;
  private static final int KEYS = 6;
  private static final Duration TIME_MAX = Duration.ofMinutes(1);
  private static final Duration LEASE_TTL = Duration.ofMinutes(2);
  private static final String VALUE = "v".repeat(256);
  private static final Executor NEW_THREAD =
      task -> OwnThreads.daemon("balsa-training", task).start();

  private TrainingCalls() {}

  /** Makes the calls through all clients at once, each on a thread of its own. */
  static CompletableFuture<Void> start(List<BalsaStore> clients) {
    return CompletableFuture.allOf(
        IntStream.range(0, clients.size())
            .mapToObj(
                i -> CompletableFuture.runAsync(() -> use(clients.get(i), i + "/"), NEW_THREAD))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static void use(BalsaStore store, String prefix) {
    long deadline = System.nanoTime() + TIME_MAX.toNanos();
    try (var _ = store.mirror(prefix);
        var _ = store.election("leader").whileLeading(prefix, Scope::awaitCancellation);
        var _ = store.job("job", Duration.ofSeconds(1)).schedule(_ -> {});
        Lease lease = store.lease(LEASE_TTL)) {
      for (int round = 0; round < ROUNDS && System.nanoTime() - deadline < 0; round++) {
        attempt(() -> round(store, prefix, lease));
      }
    }
  }

  private static void round(BalsaStore store, String prefix, Lease lease) {
    for (int key = 0; key < KEYS; key++) {
      store.put(prefix + key, VALUE);
      store.get(prefix + key);
    }
    store.lock(prefix).run(_ -> store.put(prefix + "leased", VALUE, lease));
    store
        .lock("shared")
        .run(hold -> store.txn(new Txn().when(hold.held()).then(Operation.put("fenced", VALUE))));
    store.counter("counter").increment();
    store.list(prefix);
    store.delete(prefix + 0);
  }

  /** Makes calls that may fail on a slow machine, which then only costs some training. */
  static void attempt(Runnable calls) {
    try {
      calls.run();
    } catch (BalsaException | LockLostException e) {
      LoggerFactory.getLogger(AotTraining.class)
          .warn("a training call has failed: {}", e.toString());
    }
  }
}
