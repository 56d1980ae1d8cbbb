package io.balsa.client.scope;

import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.partition.PartitionGroup;
import io.balsa.client.partition.PartitionPlan;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the plan of the partitions for as long as an instance holds its presence, and replaces
 * the plan when instances have joined or left.
 *
 * <p>The oldest instance writes a new plan almost at once. Each younger instance waits longer, so
 * it writes only if the older ones are frozen or cut off. All compute the same plan, and a
 * compare-and-set lets one of them win. This class is confined to the client's scheduler.
 */
final class PartitionPresence {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionPresence.class);

  // Instances that join within this time cause one plan.
  private static final long GATHER_MILLIS = 50;
  private static final long MILLIS_PER_RANK = 250;
  private static final int RANK_MAX = 8;
  private static final int NO_TIMER = Integer.MAX_VALUE;

  private final QueuePartitions partitions;
  private final Channel channel;
  private final Scheduler scheduler;
  private final BalsaLock presence;
  private final UnworkedPartitions unworked;
  private final Consumer<BitSet> onShare;
  private final PartitionGroup group;
  private final String id;
  private final Backoff backoff = Backoff.ofWork();
  private final Promise<Boolean> over = Promise.promise();
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private int timerRank = NO_TIMER; // The rank for which the timer was set.
  private boolean isWriting;
  private boolean isStandby;
  private boolean isWithdrawing;

  /**
   * Prepares to follow the plan.
   *
   * @param onShare gets a new copy of the instance's share after each change of the group
   */
  PartitionPresence(
      QueuePartitions partitions,
      BalsaLock presence,
      UnworkedPartitions unworked,
      Consumer<BitSet> onShare) {
    this.partitions = partitions;
    this.channel = partitions.watches().channel();
    this.scheduler = channel.scheduler();
    this.presence = presence;
    this.unworked = unworked;
    this.onShare = onShare;
    this.group = new PartitionGroup(partitions.keys());
    this.id = group.idOf(presence.key());
  }

  /**
   * Follows the plan until {@code stop} completes, or the instance has withdrawn. The result is
   * true in the latter case. Fails if the presence is lost before that.
   */
  Future<Boolean> until(Future<?> stop) {
    MirrorStream mirror =
        partitions.watches().pollingMirror(WatchOptions.ofPrefix(partitions.keys().group()));
    mirror
        .exceptionHandler(failure -> scheduler.run(() -> over.tryFail(failure)))
        .handler(event -> scheduler.run(() -> changed(event)));
    stop.onComplete(none -> over.tryComplete(false));
    presence.ended().onComplete(none -> over.tryComplete(false), this::lost);
    return over.future()
        .andThen(
            none -> {
              timer.cancel();
              mirror.close();
              unworked.loseTrack();
            });
  }

  private void lost(Throwable why) {
    if (isWithdrawing) { // The lock can notice the deletion before the response arrives.
      over.tryComplete(true);
    } else {
      over.tryFail(why);
    }
  }

  /**
   * Deletes the presence if other instances can take over its share. The transaction checks that
   * they are still present, so that of several instances that fail together, one stays.
   */
  void withdraw() {
    List<KeyValue> successors = isPresent() && !isWithdrawing ? group.successorsOf(id) : List.of();
    if (successors.isEmpty()) {
      return;
    }
    isWithdrawing = true;
    Txn txn = new Txn().then(Operation.delete(presence.key()));
    successors.forEach(successor -> txn.when(Condition.exists(successor.keyText())));
    channel
        .sendPlain(LinkCalls.txn(txn).as(Effect.LEASE))
        .onComplete(
            done -> {
              isWithdrawing = false;
              if (done.succeeded() && done.result().succeeded()) {
                over.tryComplete(true);
              }
            });
  }

  private void changed(WatchEvent event) {
    event.changes().forEach(group::apply);
    review();
  }

  private boolean isPresent() {
    return !over.future().isComplete() && group.presence(id) != null;
  }

  private void review() {
    if (!isPresent()) {
      return;
    }
    PartitionPlan next = group.nextPlan();
    logStandby(next.count());
    // The share in the next plan counts, so that a plan that cannot be stored is noticed too.
    unworked.expect(next.shareOf(id));
    onShare.accept(group.plan().shareOf(id));
    int rank = group.isStored(next) || isWriting ? NO_TIMER : Math.min(group.rank(id), RANK_MAX);
    if (rank == NO_TIMER || rank < timerRank) {
      setTimer(rank);
    }
  }

  private void logStandby(int countInEffect) {
    boolean wasStandby = isStandby;
    isStandby = countInEffect != partitions.count();
    if (isStandby && !wasStandby) {
      LOG.warn(
          "this instance works no partition until most instances have its count partitions={} count={} countInEffect={}",
          partitions.name(),
          partitions.count(),
          countInEffect);
    }
  }

  private void setTimer(int rank) {
    timer.cancel();
    timerRank = rank;
    if (rank != NO_TIMER) {
      timer = scheduler.forSteps().after(GATHER_MILLIS + rank * MILLIS_PER_RANK, this::writePlan);
    }
  }

  private void writePlan() {
    timerRank = NO_TIMER;
    if (!isPresent()) {
      return;
    }
    isWriting = true;
    Txn txn =
        new Txn()
            .when(presence.held())
            .when(group.isPlanUnchanged())
            .then(
                Operation.put(
                    partitions.keys().plan(),
                    group.nextPlan().toJson().toBuffer(),
                    group.presence(id).leaseId()));
    channel
        .sendPlain(LinkCalls.txn(txn).as(Effect.LEASE))
        .onSuccess(written -> backoff.reset())
        .<Void>mapEmpty()
        .recover(this::pauseAfter)
        .onComplete(
            none -> {
              isWriting = false;
              review();
            });
  }

  /** The instance keeps working its present share while the next plan cannot be stored. */
  private Future<Void> pauseAfter(Throwable failure) {
    if (!isPresent() || ClientErrors.isTemporary(failure)) {
      return scheduler.delay(MILLIS_PER_RANK);
    }
    LOG.warn(
        "cannot store the plan of the partitions; retrying with backoff partitions={} reason=\"{}\"",
        partitions.name(),
        failure.getMessage());
    return scheduler.pause(backoff);
  }
}
