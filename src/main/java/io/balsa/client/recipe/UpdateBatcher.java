package io.balsa.client.recipe;

import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.HolderLimit;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Updates one typed value for all callers of a client. A batch reads the key, passes the value
 * through the waiting functions in order, and writes the result if the key is unchanged. The write
 * goes through a session, so a retry after a failover cannot apply it twice.
 *
 * <p>A batch takes only updates that were called before its read. If the functions change nothing,
 * no write checks that the read is still current. A later update, such as "resume", could then
 * succeed without effect on a value that another client has paused meanwhile.
 *
 * <p>After a lost race, the next batch takes the value's lock. A batch without the lock writes only
 * while nobody holds or waits for it, so the holder's write succeeds. A batch therefore costs one
 * log entry, or at most four: the lost race, the lock, the write and the unlock. The lock only
 * orders the clients; the condition on the key keeps the updates correct.
 *
 * <p>A function that keeps others waiting is set aside, and its batch goes on without it. If it
 * does return, its update is queued again, and gets twice the time that the function has taken.
 */
final class UpdateBatcher extends Batcher<ValueUpdate<?>> {
  // For how long a batch calls further functions, and at first waits for one of them.
  private static final long TURN_MILLIS = 1_000;

  /** An update whose function has returned or thrown. */
  private record Step(ValueUpdate<?> update, boolean hasChanged) {}

  private final ValueUpdates updates;
  private final String lockPrefix;
  private boolean hasLostRace;
  private int sizeMax = WAITING_MAX; // Lower after a batch has made the value too large.
  private int setAside; // Shortens the wait for a function, so that many that hang cost little.

  UpdateBatcher(ValueUpdates updates, String key, Runnable idle) {
    super(key, updates.channel.scheduler(), idle);
    this.updates = updates;
    this.lockPrefix = RecipeKeys.value(key);
  }

  @Override
  void write() {
    long startNanos = scheduler.nanos();
    boolean needsLock = hasLostRace;
    hasLostRace = false;
    (needsLock ? writeInTurn() : new Batch(/* hasLock= */ false).run())
        .onSuccess(_ -> writes.add(scheduler.nanos() - startNanos))
        .onComplete(_ -> scheduler.later(this::writeNext));
  }

  private Future<?> writeInTurn() {
    int count = waiting.size();
    LockOptions options = new LockOptions().setWaitMillis(updates.session.timeoutMillis());
    return updates
        .locks
        .lock(() -> lockPrefix, HolderLimit.EXCLUSIVE, options, Promise.promise().future())
        .compose(
            lock -> new Batch(/* hasLock= */ true).run().eventually(lock::unlock),
            failure -> refuse(count, failure));
  }

  /** Fails the first waiting updates, because a step before their write has failed. */
  private <R> Future<R> refuse(int count, Throwable failure) {
    Throwable refusal =
        ClientErrors.isDenied(failure)
            ? ClientErrors.deniedOn(failure, lockPrefix + " and the key " + key)
            : ClientErrors.beforeSending(failure, "the value was not updated: ");
    for (int i = 0; i < count; i++) {
      waiting.remove().promise().tryFail(refusal);
    }
    return Future.failedFuture(refusal);
  }

  /** One read of the key, and at most one write. */
  private final class Batch {
    private final boolean hasLock;
    private final List<Step> steps = new ArrayList<>();
    private int eligible = Math.min(waiting.size(), sizeMax); // Counted before the read.
    private Deadline turn;
    private Deadline sendBy = Deadline.NEVER; // The earliest deadline of the steps.
    private Scheduler.Pending timer = Scheduler.Pending.NONE;
    private Buffer json; // The value after the steps; null while the key is missing.

    Batch(boolean hasLock) {
      this.hasLock = hasLock;
    }

    Future<Boolean> run() {
      Txn read = new Txn().then(Operation.get(key)).then(Operation.getPrefix(lockPrefix, 1));
      return updates
          .channel
          .send(LinkCalls.txn(read))
          .compose(this::replace, failure -> refuse(eligible, failure))
          .andThen(this::end);
    }

    /** Returns false if nothing was written because other clients compete. */
    private Future<Boolean> replace(TxnResult read) {
      if (!hasLock && read.results().get(1).count() > 0) {
        return Future.succeededFuture(false);
      }
      List<KeyValue> items = read.results().get(0).items();
      KeyValue stored = items.isEmpty() ? null : items.getFirst();
      json = stored == null ? null : stored.value();
      turn = Deadline.in(TURN_MILLIS, scheduler);
      Promise<Void> applied = Promise.promise();
      applyNext(applied);
      return applied.future().compose(_ -> send(stored));
    }

    private void applyNext(Promise<Void> applied) {
      while (eligible > 0 && !turn.min(sendBy).hasPassed()) {
        eligible--;
        ValueUpdate<?> update = waiting.remove();
        if (!update.isOver()) {
          apply(update).onComplete(_ -> applyNext(applied));
          return;
        }
      }
      applied.complete();
    }

    /** Completes when the function has returned, or was set aside. */
    private Future<Void> apply(ValueUpdate<?> update) {
      Promise<Void> ended = Promise.promise();
      limitWait(update, ended);
      update.apply(json).onSuccess(after -> returned(update, after, ended));
      return ended.future();
    }

    private void limitWait(ValueUpdate<?> update, Promise<Void> ended) {
      long millis = Math.max(2 * update.longestRunMillis(), TURN_MILLIS / (1 + setAside));
      Runnable check =
          () -> {
            if (hasLock || !steps.isEmpty() || !waiting.isEmpty() || update.isOver()) {
              setAside++;
              update.promise().future().onComplete(_ -> setAside--);
              ended.complete();
            } else {
              limitWait(update, ended);
            }
          };
      long leftMillis = sendBy.min(update.deadline()).remainingMillis();
      timer = scheduler.after(Math.min(millis, leftMillis), check);
    }

    private void returned(ValueUpdate<?> update, Buffer after, Promise<Void> ended) {
      if (ended.future().isComplete()) {
        UpdateBatcher current = updates.of(key); // This one may have become idle.
        current.waiting.addFirst(update);
        current.start();
        return;
      }
      timer.cancel();
      if (!update.isOver()) {
        update.stopTimer();
        steps.add(new Step(update, !Objects.equals(json, after)));
        sendBy = sendBy.min(update.deadline());
        json = after;
      }
      ended.complete();
    }

    private Future<Boolean> send(KeyValue stored) {
      if (Objects.equals(json, stored == null ? null : stored.value())) {
        return Future.succeededFuture(true);
      }
      Txn swap =
          new Txn()
              .when(Condition.modRevisionIs(key, stored == null ? 0 : stored.modRevision()))
              .then(Operation.put(key, json, stored == null ? null : stored.leaseId()));
      if (hasLock) {
        return updates.session.send(LinkCalls.txn(swap)).map(TxnResult::succeeded);
      }
      return updates
          .session
          .send(LinkCalls.txnIfNone(lockPrefix, new Txn().then(Operation.nested(swap))))
          .map(done -> done.succeeded() && done.results().get(0).succeeded());
    }

    private void end(AsyncResult<Boolean> written) {
      if (written.succeeded() && written.result()) {
        sizeMax = Math.min(2 * sizeMax, WAITING_MAX);
        steps.forEach(step -> step.update().report());
        return;
      }
      hasLostRace = written.succeeded();
      // Smaller batches find the update that does not fit, so that it fails alone.
      boolean isSplit = steps.size() > 1 && ClientErrors.isTooLarge(written.cause());
      if (isSplit) {
        sizeMax = steps.size() / 2;
      }
      for (Step step : steps.reversed()) {
        // A step without a change had no effect, but has seen a value that may never have existed.
        if (hasLostRace || isSplit || !step.hasChanged()) {
          step.update().startTimer();
          waiting.addFirst(step.update());
        } else {
          step.update().promise().fail(written.cause());
        }
      }
    }
  }
}
