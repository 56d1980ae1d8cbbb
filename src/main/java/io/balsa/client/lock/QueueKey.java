package io.balsa.client.lock;

import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Checks;
import io.balsa.data.HolderLimit;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;

/**
 * Creates and deletes the key that represents one waiter or holder in a lock's queue. It also
 * reports if the key disappears unexpectedly. A key's name is never reused.
 *
 * <p>A leftover key would block the lock. It would not expire either, because its lease ({@link
 * SharedLease}) keeps being renewed for other locks. To delete the key, this class therefore first
 * stops any attempts to create it ({@link KeyCreation}). It then retries the deletion for as long
 * as the lease lives, even after it has reported a failure to the caller.
 */
final class QueueKey {
  private enum State {
    /** The key is being created, or is waiting for the lock. */
    WAITING,
    HELD,
    /** The first deletion of a held key is in flight. Its result shows if the key still existed. */
    RELEASING,
    /** The key is being deleted, and it does not matter whether it still exists. */
    REMOVING,
    /** The holder has been notified of the release or loss. */
    ENDED;

    boolean mayBecome(State next) {
      return switch (this) {
        case WAITING -> next == HELD || next == REMOVING || next == ENDED;
        case HELD -> next == RELEASING || next == ENDED;
        case RELEASING -> next == REMOVING || next == ENDED;
        case REMOVING -> next == ENDED;
        case ENDED -> false;
      };
    }
  }

  private final Channel channel;
  private final Scheduler scheduler;
  private final SharedLease shared;
  private final String prefix;
  private final String suffix;
  private final boolean isLeaseReused;
  private final Promise<KeyCreation.Result> created = Promise.promise();
  private final Promise<Void> leaving = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private State state = State.WAITING;
  private KeptLease lease; // Null until it is granted.
  private String name; // Null until the creation begins.
  private KeyCreation creation; // Null until the creation begins.
  private boolean isMarked; // Whether a second key that marks a downgrade may exist.
  private Promise<Void> deleted; // Null until the deletion is requested.

  QueueKey(Channel channel, LockRequest request, SharedLease shared) {
    this.channel = channel;
    this.scheduler = channel.scheduler();
    this.prefix = request.prefix();
    this.suffix = HolderLimit.suffix(request.limit());
    this.shared = shared;
    this.isLeaseReused = shared.granted().succeeded();
    shared.join(this);
  }

  /** Returns the key's name, or null before its creation begins. */
  String name() {
    return name;
  }

  /** Returns the key's lease, or null before the lease is granted. */
  KeptLease lease() {
    return lease;
  }

  String leaseId() {
    return lease.id();
  }

  /** Returns whether the lease predates this key, in which case a new lease may cure a failure. */
  boolean isLeaseReused() {
    return isLeaseReused;
  }

  /** Detects whether the lease has expired while this process was paused. */
  void expireIfOverdue() {
    if (lease != null) {
      lease.expireIfOverdue();
    }
  }

  /** Makes later keys use another lease. */
  void retireLease() {
    shared.retire();
  }

  /**
   * Succeeds in the scheduler task that sends the deletion of a held key, or when the key has
   * ended.
   */
  Future<Void> leaving() {
    return leaving.future();
  }

  /**
   * Succeeds when this client has deleted the key or is closed. Fails if the key is lost, or may be
   * lost.
   */
  Future<Void> ended() {
    return ended.future();
  }

  private void become(State next) {
    Checks.invariant(state.mayBecome(next), "key %s cannot go from %s to %s", name, state, next);
    state = next;
  }

  // ---- Creation

  /**
   * Creates the key. The caller must call {@link #delete} later, whatever the outcome.
   *
   * @param mayWait if false, the key is created only in an empty queue
   */
  Future<KeyCreation.Result> create(Buffer value, boolean mayWait) {
    shared
        .granted()
        .onSuccess(granted -> lease = granted)
        .compose(granted -> shared.inTurn(() -> startCreation(value, mayWait)))
        .onSuccess(created::tryComplete)
        .onFailure(created::tryFail);
    return created.future();
  }

  private Future<KeyCreation.Result> startCreation(Buffer value, boolean mayWait) {
    if (state != State.WAITING) {
      return Future.failedFuture(ClientErrors.lockLost());
    }
    name = prefix + lease.id() + "-" + shared.nextNumber() + suffix;
    creation = new KeyCreation(channel, shared, prefix, name, isLeaseReused);
    return creation.start(value, mayWait);
  }

  // ---- Holding

  /**
   * Notes that the key now holds the lock. If the key has ended meanwhile, the holder learns that
   * at once.
   */
  void hold() {
    if (state != State.ENDED) {
      become(State.HELD);
      shared.observe(this);
    }
  }

  /**
   * Arranges for the downgrade mark to be deleted together with this key. Returns false if the key
   * does not hold the lock.
   */
  boolean expectMark() {
    isMarked |= state == State.HELD;
    return state == State.HELD;
  }

  /** Reports the lock as lost, because somebody else has deleted the holder's key. */
  void lose() {
    boolean hasLeftMark = isMarked && state == State.HELD;
    finish(Future.succeededFuture(), Future.failedFuture(ClientErrors.keyLost(name)));
    if (hasLeftMark) {
      remove(Backoff.ofFailures());
    }
  }

  // ---- Deletion

  /**
   * Deletes the key. Fails after the request timeout, or after the time to live if that is shorter.
   * Succeeds if the key was lost.
   */
  Future<Void> delete() {
    expireIfOverdue();
    if (deleted != null) {
      return deleted.future();
    }
    deleted = Promise.promise();
    shared.ignore(this);
    boolean mayExist = creation != null && creation.stop();
    if (!mayExist || state == State.ENDED) {
      end(Future.succeededFuture());
    } else {
      long millis =
          Math.min(channel.link().timeoutMillis(), TimeUnit.SECONDS.toMillis(lease.ttlSeconds()));
      Scheduler.Pending timer =
          scheduler.after(millis, () -> abandon(ClientErrors.notReleased(name, millis)));
      deleted.future().onComplete(none -> timer.cancel());
      if (state == State.HELD) {
        become(State.RELEASING);
        release(Deadline.in(millis / 2, scheduler));
        leaving.tryComplete();
      } else {
        become(State.REMOVING);
        remove(Backoff.ofFailures());
      }
    }
    return deleted.future();
  }

  /**
   * Sends the first deletion of a held key without retries by the link. A retried deletion could
   * not tell whether the key still existed.
   */
  private void release(Deadline leavingTimeForAnotherMember) {
    sendDeletion(Effect.WRITE, leavingTimeForAnotherMember)
        .onComplete(
            answer -> {
              if (answer.succeeded() && answer.result() == 0) {
                lose();
              } else if (answer.succeeded() || lease.isOver()) {
                end(Future.succeededFuture());
              } else {
                if (state == State.RELEASING) {
                  become(State.REMOVING);
                }
                removeLater(answer.cause(), Backoff.ofFailures());
              }
            });
  }

  /**
   * Deletes the key and any downgrade mark. The result is 1 if the key existed, and otherwise 0.
   */
  private Future<Long> sendDeletion(Effect effect, Deadline deadline) {
    if (isMarked) {
      Txn both =
          new Txn().then(Operation.delete(name)).then(Operation.delete(HolderLimit.markOf(name)));
      return send(LinkCalls.txn(both), effect, deadline)
          .map(done -> done.results().get(0).deleted());
    }
    return send(LinkCalls.delete(Buffer.buffer(name), new DeleteOptions()), effect, deadline)
        .map(DeleteResult::deleted);
  }

  private <T> Future<T> send(LinkCall<T> call, Effect effect, Deadline deadline) {
    return channel.link().send(call.as(effect).until(deadline));
  }

  private void remove(Backoff backoff) {
    if (lease.isOver() || channel.context().isClosed()) {
      return; // The cluster deletes the key when its lease ends.
    }
    creation
        .consumeIdempotencyKey()
        .compose(none -> sendDeletion(Effect.LEASE, Deadline.NEVER))
        .onSuccess(none -> end(Future.succeededFuture()))
        .onFailure(failure -> removeLater(failure, backoff));
  }

  private void removeLater(Throwable failure, Backoff backoff) {
    if (!ClientErrors.isTemporary(failure)) {
      abandon(failure);
    }
    if (!lease.isOver()) {
      scheduler.pause(backoff).onSuccess(none -> remove(backoff));
    }
  }

  /**
   * Reports that the deletion has failed. The key may still exist, so the lease is retired: it ends
   * as soon as its other keys no longer need it.
   */
  private void abandon(Throwable failure) {
    if (state != State.ENDED) {
      shared.retire();
      end(Future.failedFuture(failure));
    }
  }

  /** Ends this key because its lease is being revoked, was lost or was never granted. */
  void leaseEnded(AsyncResult<Void> how) {
    if (!ClientErrors.isLeaseNotFound(how.cause()) || deleted == null) {
      end(how);
    } else if (state != State.RELEASING) {
      end(Future.succeededFuture());
    }
    created.tryFail(lease == null && how.failed() ? how.cause() : ClientErrors.lockLost());
  }

  private void end(AsyncResult<Void> how) {
    finish(how, how);
  }

  /**
   * Ends this key. The holder is notified first, before the lease may be revoked and before the
   * release completes.
   */
  private void finish(AsyncResult<Void> deletionOutcome, AsyncResult<Void> lockOutcome) {
    if (state != State.ENDED) {
      become(State.ENDED);
      ended.handle(lockOutcome);
    }
    shared.leave(this);
    if (deleted != null && !deleted.future().isComplete()) {
      deleted.handle(deletionOutcome);
    }
    leaving.tryComplete();
  }
}
