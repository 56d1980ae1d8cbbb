package io.balsa.client.scope;

import io.balsa.client.BalsaLock;
import io.balsa.client.MirrorStream;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.partition.PartitionGroup;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Waits until the partitions need an instance that has withdrawn.
 *
 * <p>Among more instances than partitions, a hash selects the instances that work. A surplus
 * instance could therefore displace a healthy one at each return, for as long as a poisoned
 * partition makes its owners withdraw.
 */
final class PartitionVacancy {
  private PartitionVacancy() {}

  /**
   * Succeeds when the instance should return. Fails if {@code stop} completes, or the turn ends,
   * before that. Must be called on the client's scheduler.
   *
   * @param turn the lock that keeps other instances from returning at the same time
   */
  static Future<Void> await(QueuePartitions partitions, BalsaLock turn, Future<?> stop) {
    Promise<Void> found = Promise.promise();
    PartitionGroup group = new PartitionGroup(partitions.keys());
    MirrorStream mirror =
        partitions.watches().pollingMirror(WatchOptions.ofPrefix(partitions.keys().group()));
    Runnable review =
        () -> {
          if (mirror.synced().succeeded() && group.needsInstance(partitions.count())) {
            found.tryComplete();
          }
        };
    mirror
        .exceptionHandler(found::tryFail)
        .handler(
            event -> {
              event.changes().forEach(group::apply);
              review.run();
            });
    mirror.synced().onSuccess(none -> review.run());
    stop.onComplete(none -> found.tryFail(ClientErrors.routineClosed()));
    turn.ended().onComplete(none -> found.tryFail(ClientErrors.lockLost()));
    return found.future().andThen(none -> mirror.close());
  }
}
