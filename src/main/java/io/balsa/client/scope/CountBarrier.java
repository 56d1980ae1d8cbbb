package io.balsa.client.scope;

import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.partition.PartitionKeys;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps work with different counts of partitions apart. For example, partition 3 of 24 and
 * partition 27 of 32 have different locks, but may cover the same data.
 *
 * <p>An owner first takes its lock, and then waits until a read finds no lock of another count. Of
 * two owners with different counts, at least one therefore sees the other. If both do, the plan
 * stops one of them. This class is confined to the client's scheduler.
 */
final class CountBarrier {
  private static final long POLL_MILLIS = 250;

  private final Channel channel;
  private final PartitionPacer pacer;
  private final Txn countLocks;
  // A read serves only the owners that had their locks before it was sent.
  private List<Promise<Void>> waiting = new ArrayList<>();
  private boolean isReading;

  CountBarrier(Channel channel, PartitionPacer pacer, PartitionKeys keys, int count) {
    this.channel = channel;
    this.pacer = pacer;
    this.countLocks =
        new Txn()
            .then(Operation.getPrefix(keys.owners(), 1))
            .then(Operation.getPrefix(keys.owners(count), 1));
  }

  /** Succeeds when the owner of a partition may begin its work, or when its scope is cancelled. */
  Future<Void> await(HeldScope owner) {
    Promise<Void> passed = Promise.promise();
    owner.onCancellation(passed::tryComplete);
    waiting.add(passed);
    if (!isReading) {
      read();
    }
    return passed.future();
  }

  private void read() {
    List<Promise<Void>> served = waiting;
    waiting = new ArrayList<>();
    served.removeIf(owner -> owner.future().isComplete());
    isReading = !served.isEmpty();
    if (isReading) {
      channel.send(LinkCalls.txn(countLocks)).onComplete(counts -> serve(served, counts));
    }
  }

  private void serve(List<Promise<Void>> owners, AsyncResult<TxnResult> counts) {
    if (counts.failed()) {
      owners.forEach(owner -> owner.tryFail(counts.cause()));
    } else if (counts.result().results().get(0).count()
        == counts.result().results().get(1).count()) {
      owners.forEach(owner -> pacer.admit().onSuccess(owner::tryComplete));
    } else {
      waiting.addAll(owners);
      channel.scheduler().after(POLL_MILLIS, this::read);
      return;
    }
    read();
  }
}
