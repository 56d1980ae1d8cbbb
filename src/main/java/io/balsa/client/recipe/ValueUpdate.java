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
import io.balsa.client.lease.CommandSession;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.lock.Locks;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Performs one update of a typed value: it reads the key, calls the application's function, and
 * writes the result if the key is unchanged. The write goes through a session, so a retry after a
 * failover cannot apply it twice.
 *
 * <p>An update that loses a race takes the value's lock, and tries again in its turn. An update
 * without the lock writes only while nobody holds or waits for it, so the holder's write succeeds.
 * An update therefore costs one log entry, or at most four: the lost race, the lock, the write and
 * the unlock. The lock only orders the updates; the condition on the key keeps them correct.
 *
 * <p>This class is confined to the client's scheduler.
 */
final class ValueUpdate<T> {
  /**
   * What the updates of one value share.
   *
   * @param lockPrefix the prefix of the keys of the value's lock
   */
  record Parts(Channel channel, Locks locks, CommandSession session, String lockPrefix) {}

  private final Parts parts;
  private final ValueFormat<T> format;
  private final Function<T, T> change;
  private final Executor executor;
  private final Scheduler scheduler;
  private final Deadline deadline; // Until the write is sent, which has its own.

  ValueUpdate(Parts parts, ValueFormat<T> format, Function<T, T> change, Executor executor) {
    this.parts = parts;
    this.format = format;
    this.change = change;
    this.executor = executor;
    this.scheduler = parts.channel().scheduler();
    this.deadline = Deadline.in(parts.session().timeoutMillis(), scheduler);
  }

  Future<T> start() {
    return attempt(/* hasLock= */ false)
        .compose(updated -> updated.map(Future::succeededFuture).orElseGet(this::takeTurn));
  }

  private Future<T> takeTurn() {
    LockOptions options = new LockOptions().setWaitMillis(Math.max(1, deadline.remainingMillis()));
    return parts
        .locks()
        .lock(parts::lockPrefix, HolderLimit.EXCLUSIVE, options, Promise.promise().future())
        .recover(this::refuse)
        .compose(lock -> attemptUntilWritten().eventually(lock::unlock));
  }

  /** Repeats only if somebody writes the key without the lock, as {@code balsa put} does. */
  private Future<T> attemptUntilWritten() {
    if (deadline.hasPassed()) {
      return Future.failedFuture(timeout());
    }
    return attempt(/* hasLock= */ true)
        .compose(
            updated -> updated.map(Future::succeededFuture).orElseGet(this::attemptUntilWritten));
  }

  /** Returns the new value, or empty if nothing was written because others compete. */
  private Future<Optional<T>> attempt(boolean hasLock) {
    Txn read =
        new Txn()
            .then(Operation.get(format.key()))
            .then(Operation.getPrefix(parts.lockPrefix(), 1));
    return parts
        .channel()
        .send(LinkCalls.txn(read))
        .recover(this::refuse)
        .compose(
            found -> {
              if (!hasLock && found.results().get(1).count() > 0) {
                return Future.succeededFuture(Optional.empty());
              }
              List<KeyValue> items = found.results().get(0).items();
              return replace(items.isEmpty() ? null : items.get(0), hasLock);
            });
  }

  private Future<Optional<T>> replace(KeyValue stored, boolean hasLock) {
    ValueFormat<T>.Edit edit = format.new Edit(stored);
    return apply(edit.before())
        .compose(
            after ->
                write(stored, edit.encode(after), hasLock)
                    .map(isWritten -> isWritten ? Optional.of(after) : Optional.empty()));
  }

  /** Calls the function. One that hangs must not keep the lock for ever. */
  private Future<T> apply(T before) {
    Promise<T> after = Promise.promise();
    Scheduler.Pending timer =
        scheduler.after(deadline.remainingMillis(), () -> after.tryFail(timeout()));
    executor.execute(
        () -> {
          Future<T> result = Future.succeededFuture(before).map(change);
          scheduler.run(() -> result.onComplete(after::tryComplete, after::tryFail));
        });
    return after.future().andThen(none -> timer.cancel());
  }

  private Future<Boolean> write(KeyValue stored, Buffer value, boolean hasLock) {
    if (stored != null && stored.value().equals(value)) {
      return Future.succeededFuture(true);
    }
    Txn swap =
        new Txn()
            .when(Condition.modRevisionIs(format.key(), stored == null ? 0 : stored.modRevision()))
            .then(Operation.put(format.key(), value, stored == null ? null : stored.leaseId()));
    if (hasLock) {
      return parts.session().send(LinkCalls.txn(swap)).map(TxnResult::succeeded);
    }
    return parts
        .session()
        .send(LinkCalls.txnIfNone(parts.lockPrefix(), new Txn().then(Operation.nested(swap))))
        .map(done -> done.succeeded() && done.results().get(0).succeeded());
  }

  /** Reports the failure of a step before the write, which therefore has changed nothing. */
  private <R> Future<R> refuse(Throwable failure) {
    return Future.failedFuture(
        ClientErrors.isDenied(failure)
            ? ClientErrors.deniedOn(failure, parts.lockPrefix() + " and the key " + format.key())
            : ClientErrors.beforeSending(failure, "the value was not updated: "));
  }

  private Throwable timeout() {
    return ClientErrors.timeout(
        format.key() + " was not updated within " + deadline.limitMillis() + " ms");
  }
}
