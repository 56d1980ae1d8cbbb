package io.balsa.cluster.locks;

import io.balsa.examples.FeedProcessor;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The process of {@link FeedProcessorTest}. Its arguments are the members' URLs. */
final class FeedInstance {
  private static final long BATCH_MILLIS = 250;
  private static final CountDownLatch NEVER = new CountDownLatch(1);

  private FeedInstance() {}

  public static void main(String[] urls) throws InterruptedException {
    BalsaStore balsa = BalsaStore.connect(new ClientSettings().endpoints(urls));
    Runtime.getRuntime().addShutdownHook(new Thread(balsa::close));
    FeedProcessor.start(balsa, FeedProcessorTest.PARTITIONS, FeedInstance::process);
    NEVER.await();
  }

  /** Stands for a long poll of the feed, and prints what it has processed. */
  private static long process(int partition, int count, long offset, long token)
      throws InterruptedException {
    System.out.println("batch " + partition + " " + offset + " " + token);
    var _ = NEVER.await(BATCH_MILLIS, TimeUnit.MILLISECONDS);
    return offset + 1;
  }
}
