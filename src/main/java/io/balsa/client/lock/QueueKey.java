package io.balsa.client.lock;

import io.balsa.client.Condition;
import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.Operation;
import io.balsa.client.OperationResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One key in the queue of a lock, from its creation to its deletion. Its name is never used again.
 *
 * <p>Its {@link SharedLease} outlives it, so nothing but this class removes it. Two rules see to
 * that. All attempts to create it carry one idempotency key of the lease, which is used up before
 * the deletion: a delayed attempt cannot bring the key back. And the deletion is repeated for as
 * long as the lease lives, even after the caller was told of a failure.
 */
final class QueueKey {
  /** Where a key stood when it was created. */
  enum Place {
    FIRST,
    BEHIND,
    /** An earlier attempt has created it, so the queue must be read. */
    UNKNOWN,
    /** It was not created, because it would have had to wait. */
    NONE
  }

  /** The outcome of the creation. */
  record Created(long revision, Place place) {}

  private final Channel channel;
  private final Scheduler scheduler;
  private final SharedLease shared;
  private final String prefix;
  private final String suffix;
  private final boolean isLeaseReused;
  private final Promise<Created> created = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private KeptLease lease; // Null until it is granted.
  private String name;
  private OnceKey creation; // Null unless an attempt to create the key may yet be applied.
  private int unrefused; // Attempts to create it; the key cannot exist while this is 0.
  private boolean isHeld;
  private boolean isAskingIfHeld; // The first deletion of a held key is in flight.
  private Promise<Void> deleted; // Null until it is requested.

  QueueKey(Channel channel, LockRequest request, SharedLease shared) {
    this.channel = channel;
    this.scheduler = channel.scheduler();
    this.prefix = request.prefix();
    this.suffix = HolderLimit.suffix(request.limit());
    this.shared = shared;
    this.isLeaseReused = shared.granted().succeeded();
    shared.join(this);
  }

  String name() {
    return name;
  }

  String leaseId() {
    return lease.id();
  }

  /** Whether the lease is older than this key, so that a failure may be the lease's alone. */
  boolean isLeaseReused() {
    return isLeaseReused;
  }

  /** Notices a loss of the lease during a pause of this process. */
  void expireIfOverdue() {
    if (lease != null) {
      lease.expireIfOverdue();
    }
  }

  /** Makes later keys use another lease. */
  void retireLease() {
    shared.retire();
  }

  /** Succeeds when this client has deleted the key or is closed; fails if it is lost or may be. */
  Future<Void> ended() {
    return ended.future();
  }

  // ---- Creation

  /**
   * Creates the key. {@link #delete} must follow, whatever the outcome.
   *
   * @param mayWait if not, it is created only in an empty queue
   */
  Future<Created> create(Buffer value, boolean mayWait) {
    shared
        .granted()
        .onSuccess(granted -> lease = granted)
        .compose(granted -> shared.inTurn(() -> createWith(value, mayWait)))
        .onSuccess(created::tryComplete)
        .onFailure(created::tryFail);
    return created.future();
  }

  /** A transaction that reads nothing shares a batch with other calls, such as a release. */
  private Future<Created> createWith(Buffer value, boolean mayWait) {
    name = prefix + lease.id() + "-" + shared.nextNumber() + suffix;
    Operation put = Operation.put(name, value, lease.id());
    if (mayWait && shared.hasOldMembers()) {
      return createIfMissing(put);
    }
    Txn txn = new Txn().then(put).otherwise(mayWait ? put : Operation.get(name));
    return send(LinkCalls.txnIfNone(prefix, txn))
        .recover(
            failure -> {
              if (ClientErrors.isUnsupported(failure)) {
                shared.noteOldMember();
              } else if (!ClientErrors.isForgotten(failure)) {
                return Future.failedFuture(failure);
              }
              return createIfMissing(put);
            });
  }

  /**
   * For members before 0.4.0, and after later keys have overtaken an attempt. The next attempt then
   * has a new idempotency key, and may find that the key exists.
   */
  private Future<Created> createIfMissing(Operation put) {
    Txn txn =
        new Txn()
            .when(Condition.missing(name))
            .then(put)
            .then(Operation.getPrefix(prefix, 1))
            .otherwise(Operation.get(name));
    return send(LinkCalls.txn(txn))
        .recover(
            failure ->
                ClientErrors.isForgotten(failure)
                    ? createIfMissing(put)
                    : Future.failedFuture(failure));
  }

  private Future<Created> send(LinkCall<TxnResult> call) {
    return Retry.until(scheduler, Deadline.NEVER, this::isWorthRepeating, () -> attempt(call))
        .map(this::created);
  }

  /** Takes the result of either transaction: the cluster may remember that of the first. */
  private Created created(TxnResult result) {
    List<OperationResult> results = result.results();
    OperationResult own = results.get(0);
    if (own.kind().equals("put")) {
      boolean isFirst = results.size() == 1 ? result.succeeded() : results.get(1).count() == 1;
      return new Created(own.revision(), isFirst ? Place.FIRST : Place.BEHIND);
    }
    if (own.items().isEmpty()) {
      unrefused = 0; // No attempt has created it, and none will.
      return new Created(0, Place.NONE);
    }
    return new Created(own.items().get(0).createRevision(), Place.UNKNOWN);
  }

  private boolean isWorthRepeating(Throwable failure) {
    return deleted == null
        && !lease.isOver()
        && !ClientErrors.isFull(failure)
        && (unrefused > 0 || !isLeaseReused);
  }

  private Future<TxnResult> attempt(LinkCall<TxnResult> call) {
    if (deleted != null || channel.context().isClosed()) {
      return Future.failedFuture(ClientErrors.lockLost());
    }
    if (creation == null) {
      creation = new OnceKey(lease.id(), shared.nextNumber());
    }
    unrefused++;
    return useCreation(call)
        .onFailure(
            failure -> {
              if (failure instanceof RefusedException && !ClientErrors.isUsedUp(failure)) {
                unrefused--;
              }
            });
  }

  /** The link must not repeat it: each attempt that was not refused counts. */
  private Future<TxnResult> useCreation(LinkCall<TxnResult> call) {
    return channel
        .link()
        .send(call.once(creation).as(Effect.WRITE))
        .andThen(
            answer -> {
              if (answer.succeeded() || ClientErrors.isUsedUp(answer.cause())) {
                creation = null;
              } else if (ClientErrors.isLeaseNotFound(answer.cause())) {
                lease.lose(answer.cause());
              }
            });
  }

  // ---- Holding

  /** The key has its turn. */
  void hold() {
    isHeld = true;
    shared.observe(this);
  }

  /** Somebody else has deleted the key of a holder. */
  void lose() {
    finish(Future.succeededFuture(), Future.failedFuture(ClientErrors.keyLost(name)));
  }

  // ---- Deletion

  /**
   * Deletes the key. Fails after the request timeout, or after the time to live if that is shorter.
   * Succeeds if the key was lost.
   */
  Future<Void> delete() {
    if (deleted != null) {
      return deleted.future();
    }
    expireIfOverdue();
    deleted = Promise.promise();
    shared.ignore(this);
    if (unrefused == 0 || ended.future().isComplete()) {
      end(Future.succeededFuture());
    } else {
      long millis =
          Math.min(channel.link().timeoutMillis(), TimeUnit.SECONDS.toMillis(lease.ttlSeconds()));
      Scheduler.Pending timer =
          scheduler.after(millis, () -> abandon(ClientErrors.notReleased(name, millis)));
      deleted.future().onComplete(none -> timer.cancel());
      if (isHeld) {
        release(Deadline.in(millis / 2, scheduler));
      } else {
        remove(Backoff.ofFailures());
      }
    }
    return deleted.future();
  }

  /** Only a deletion that the link has not repeated tells whether the key was still there. */
  private void release(Deadline leavingTimeForAnotherMember) {
    isAskingIfHeld = true;
    channel
        .link()
        .send(deletion().until(leavingTimeForAnotherMember))
        .onComplete(
            answer -> {
              isAskingIfHeld = false;
              if (answer.succeeded() && answer.result().deleted() == 0) {
                lose();
              } else if (answer.succeeded() || lease.isOver()) {
                end(Future.succeededFuture());
              } else {
                removeLater(answer.cause(), Backoff.ofFailures());
              }
            });
  }

  private LinkCall<DeleteResult> deletion() {
    return LinkCalls.delete(Buffer.buffer(name), new DeleteOptions());
  }

  private void remove(Backoff backoff) {
    if (lease.isOver() || channel.context().isClosed()) {
      return; // The key goes with its lease.
    }
    useUpCreation()
        .compose(none -> channel.link().send(deletion().as(Effect.LEASE)))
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

  /** After this, an attempt to create the key has been applied or never will be. */
  private Future<?> useUpCreation() {
    return creation == null
        ? Future.succeededFuture()
        : useCreation(LinkCalls.txn(new Txn().then(Operation.delete(name))))
            .recover(
                failure ->
                    creation == null ? Future.succeededFuture() : Future.failedFuture(failure));
  }

  /** The key may still exist, so its lease must not live longer than its other keys need it. */
  private void abandon(Throwable failure) {
    if (!ended.future().isComplete()) {
      shared.retire();
      end(Future.failedFuture(failure));
    }
  }

  /** The lease is being revoked, was lost or was never granted. */
  void leaseEnded(AsyncResult<Void> how) {
    boolean isAsWanted = deleted != null && ClientErrors.isLeaseNotFound(how.cause());
    if (!isAsWanted) {
      end(how);
    } else if (!isAskingIfHeld) {
      end(Future.succeededFuture());
    }
    created.tryFail(lease == null && how.failed() ? how.cause() : ClientErrors.lockLost());
  }

  private void end(AsyncResult<Void> how) {
    finish(how, how);
  }

  /** The holder is told before its lease may be revoked, and before its release completes. */
  private void finish(AsyncResult<Void> ofDeletion, AsyncResult<Void> ofHold) {
    if (!ended.future().isComplete()) {
      ended.handle(ofHold);
    }
    shared.leave(this);
    if (deleted != null && !deleted.future().isComplete()) {
      deleted.handle(ofDeletion);
    }
  }
}
