package io.balsa.examples;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.Routine;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Scheduler;
import io.reactivex.rxjava3.core.Single;
import io.vertx.rxjava3.core.RxHelper;
import io.vertx.rxjava3.core.Vertx;

/** Relays the rows of a partitioned outbox on any number of instances, with the RxJava API. */
final class OutboxRelay {
  /** The application's own work. */
  interface Outbox {
    /** Sends and deletes some rows of the partition, and returns how many. */
    Single<Integer> relay(int partition, int count, long token);
  }

  private OutboxRelay() {}

  static Routine start(Vertx vertx, BalsaClient balsa, int count, Outbox outbox) {
    Scheduler scheduler = RxHelper.scheduler(vertx);
    return balsa
        .partitions("outbox", count)
        .whileOwning(
            scope ->
                Single.defer(() -> outbox.relay(scope.partition(), count, scope.fencingToken()))
                    .flatMapCompletable(
                        rows ->
                            Completable.timer(rows == 0 ? 1_000 : 1, MILLISECONDS, scheduler)
                                .takeUntil(scope.rxCancelled()))
                    .repeatUntil(scope::isCancelled)
                    .toSingleDefault(true));
  }
}
