package io.balsa.jdk;

import io.balsa.client.LockOptions;
import io.balsa.client.scope.QueuePartitions;
import io.balsa.client.spi.InternalClient;
import java.util.Objects;

/**
 * A fixed number of partitions, which the instances of an application share out among themselves.
 * For example, three instances work eight of 24 partitions each. When a fourth instance joins, each
 * of them hands over two.
 *
 * <p>Each partition has a lock, so it has at most one owner. A new owner starts only after the
 * former owner's work has ended, or its lease has. A join moves only the newcomer's share, and a
 * leave only the leaver's.
 *
 * <p>If the instances disagree on the count, as in a rollout, only those with the most common count
 * work, and the others stand by. Work with one count ends before work with another count begins,
 * and the later work has larger fencing tokens.
 *
 * <p>An instance whose partitions all keep failing leaves them to the other instances for up to 32
 * s, and then tries again once there are fewer instances than partitions. The last instance keeps
 * its partitions. A partition that always fails cancels the work of other partitions at most once.
 */
public class Partitions {
  private final Loop loop;
  private final InternalClient client;
  private final QueuePartitions partitions;
  private final LockOptions options;

  Partitions(Loop loop, InternalClient client, String name, int count, long ttlSeconds) {
    this.loop = loop;
    this.client = client;
    this.partitions = client.partitions(name, count);
    this.options = new LockOptions().setTtlSeconds(ttlSeconds);
  }

  /**
   * Takes a share of the partitions until the result is closed, and runs the work for each
   * partition of that share, on a thread of its own. The work must stop when its thread is
   * interrupted or its scope is {@linkplain Scope#isCancelled cancelled}. Work that ends is
   * repeated a second later. If it throws before it is cancelled, that is logged, and the delay
   * grows to 32 s. A run that lasts longer than that resets the delay. After an outage, the routine
   * resumes by itself. This method does not block.
   *
   * @throws io.balsa.client.RefusedException of the kind {@code conflict} if this store, or in
   *     Spring this application context, already works the partitions with this name
   */
  public Routine whileOwning(Work<PartitionScope, ?> work) {
    Objects.requireNonNull(work, "work");
    return new Routine(
        loop,
        client.calls(),
        thread ->
            partitions.whileOwningClaimed(
                options, scope -> thread.run(new PartitionScope(loop, scope), work)),
        partitions::claimName);
  }
}
