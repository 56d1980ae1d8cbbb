package io.balsa.examples;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Txn;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Reads a partitioned feed on any number of instances, and keeps each partition's checkpoint. */
public final class FeedProcessor {
  /** The application's own work. */
  public interface Feed {
    /**
     * Processes the partition's records in the batch at an offset. Returns the offset of the next
     * batch, or the same offset if the feed has nothing new.
     */
    long process(int partition, int count, long offset, long token) throws InterruptedException;

    /**
     * Waits until the feed has new records, or the time has passed. By default it waits in full.
     */
    default void awaitRecords(Duration limit) throws InterruptedException {
      var _ = new CountDownLatch(1).await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private FeedProcessor() {}

  public static Routine start(BalsaStore balsa, int count, Feed feed) {
    return balsa
        .partitions("feed", count)
        .whileOwning(
            scope -> {
              String key = "checkpoint/" + count + "/" + scope.partition();
              long offset = balsa.get(key).map(Item::text).map(Long::parseLong).orElse(0L);
              while (!scope.isCancelled()) {
                long next = feed.process(scope.partition(), count, offset, scope.fencingToken());
                if (next == offset) {
                  feed.awaitRecords(Duration.ofSeconds(1)); // An interrupt ends the wait.
                } else {
                  Txn save = new Txn().when(scope.held()).then(Operation.put(key, "" + next));
                  balsa.txnAsync(save).toCompletableFuture().join(); // Outlasts an interrupt.
                  offset = next;
                }
              }
            });
  }
}
