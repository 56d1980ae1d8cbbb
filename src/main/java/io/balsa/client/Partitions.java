package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import java.util.function.Function;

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
@VertxGen
public interface Partitions {
  /** The largest number of partitions with one name. */
  int COUNT_MAX = 4_096;

  /** Works partitions with the default options; see {@link #whileOwning(LockOptions, Function)}. */
  default <T> Routine whileOwning(Function<PartitionScope, Future<T>> work) {
    return whileOwning(new LockOptions(), work);
  }

  /**
   * Takes a share of the partitions until the result is closed, and runs the work for each
   * partition of that share. The work is called on the caller's context, and must stop after its
   * current step when its scope is cancelled. Work that ends is repeated a second later. If it
   * throws or fails, that is logged, and the delay grows to 32 s. A run that lasts longer than that
   * resets the delay. After an outage, the routine resumes by itself.
   *
   * <p>Each instance of a verticle that calls this method gets a share of its own.
   *
   * @param options the TTL is how long the partitions of a crashed instance stay idle, and the
   *     holder is the name that {@code balsa partition list} shows. By default, that name tells the
   *     clients of one process apart. The wait time is ignored
   * @throws RefusedException of the kind {@code invalid} if the TTL is invalid, or {@code conflict}
   *     if the caller already works the partitions with this name
   */
  <T> Routine whileOwning(LockOptions options, Function<PartitionScope, Future<T>> work);
}
