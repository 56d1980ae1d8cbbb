package io.balsa.examples;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Txn;

/** Reads a feed with 24 partitions on any number of instances, and keeps a checkpoint for each. */
public final class FeedProcessor {
  /** The application's own work. */
  public interface Feed {
    /** Processes the batch at an offset, and returns the offset of the next batch. */
    long process(int partition, long offset, long fencingToken) throws InterruptedException;
  }

  private FeedProcessor() {}

  public static Routine start(BalsaStore balsa, Feed feed) {
    return balsa
        .partitions("feed", 24)
        .whileOwning(
            scope -> {
              String key = "checkpoint/" + scope.partition();
              long offset = balsa.get(key).map(Item::text).map(Long::parseLong).orElse(0L);
              while (!scope.isCancelled()) {
                offset = feed.process(scope.partition(), offset, scope.fencingToken());
                Operation save = Operation.put(key, Long.toString(offset));
                balsa.txn(new Txn().when(scope.held()).then(save));
              }
            });
  }
}
