package io.balsa.client.recipe;

import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.OperationResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.link.OnceKey;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * One key in the queue of a lock, from its creation to its deletion. Its name is never used again.
 *
 * <p>Its {@link SharedLease} outlives it, so nothing but this class removes it. Two rules see to
 * that. All attempts to create it carry one idempotency key of the lease, which is used up before
 * the deletion: a delayed attempt cannot bring the key back. And the deletion is repeated for as
 * long as the lease lives, even after the caller was told of a failure.
 *
 * <p>Confined to the client context.
 */
final class QueueKey {
  /**
   * The key exists.
   *
   * @param keys how many the queue had at that revision, with this one; 0 if that is not known
   */
  record Created(long revision, long keys) {}

  private final StandardClient client;
  private final ClientContext clientContext;
  private final SharedLease shared;
  private final String prefix;
  private final boolean isLeaseReused;
  private final Promise<Created> created = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private KeptLease lease; // Null until it is granted.
  private String name;
  private OnceKey creation; // Null unless an attempt to create the key may yet be applied.
  private int unrefused; // Attempts to create it; the key cannot exist while this is 0.
  private Future<Void> deleted; // Null until it is requested.

  QueueKey(StandardClient client, String prefix, SharedLease shared) {
    this.client = client;
    this.clientContext = client.context();
    this.prefix = prefix;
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

  /** Succeeds when the key is deleted; fails if its lease is lost, or the deletion fails. */
  Future<Void> ended() {
    return ended.future();
  }

  /** Creates the key. {@link #delete} must follow, whatever the outcome. */
  Future<Created> create(Buffer value) {
    shared
        .granted()
        .onSuccess(granted -> lease = granted)
        .compose(granted -> shared.inTurn(() -> createWith(value)))
        .onSuccess(created::tryComplete)
        .onFailure(created::tryFail);
    return created.future();
  }

  private Future<Created> createWith(Buffer value) {
    name = prefix + lease.id() + "-" + shared.nextNumber();
    Txn txn =
        new Txn()
            .when(Condition.missing(name))
            .then(Operation.put(name, value, lease.id()))
            .then(Operation.getPrefix(prefix, 1))
            .otherwise(Operation.get(name));
    return create(txn).map(QueueKey::created);
  }

  private Future<TxnResult> create(Txn txn) {
    // A session orders the write and may refuse it, but the idempotency key is the lease's.
    return clientContext
        .retry(
            () -> client.write(ofSession -> attempt(txn)),
            () -> deleted == null && !lease.isOver() && (unrefused > 0 || !isLeaseReused))
        // Later keys have overtaken the attempt. The next one has a new number.
        .recover(
            failure ->
                ClientErrors.isForgotten(failure) ? create(txn) : Future.failedFuture(failure));
  }

  private Future<TxnResult> attempt(Txn txn) {
    if (deleted != null) {
      return Future.failedFuture(ClientErrors.lockLost());
    }
    if (creation == null) {
      creation = new OnceKey(lease.id(), shared.nextNumber());
    }
    unrefused++;
    return useCreation(txn)
        .onFailure(
            failure -> {
              if (failure instanceof RefusedException && !ClientErrors.isUsedUp(failure)) {
                unrefused--;
              }
            });
  }

  private Future<TxnResult> useCreation(Txn txn) {
    return client
        .link()
        .txnAttempt(txn, creation)
        .andThen(
            answer -> {
              if (answer.succeeded() || ClientErrors.isUsedUp(answer.cause())) {
                creation = null;
              } else if (ClientErrors.isLeaseNotFound(answer.cause())) {
                lease.lose(answer.cause());
              }
            });
  }

  private static Created created(TxnResult result) {
    OperationResult first = result.results().get(0);
    return result.succeeded()
        ? new Created(first.revision(), result.results().get(1).count())
        : new Created(first.items().get(0).createRevision(), 0);
  }

  /** Deletes the key; fails if that takes longer than the time to live. Succeeds if it was lost. */
  Future<Void> delete() {
    if (deleted != null) {
      return deleted;
    }
    expireIfOverdue();
    deleted = ended.future().isComplete() ? Future.succeededFuture() : ended.future();
    if (unrefused == 0) {
      end(Future.succeededFuture());
    } else if (!lease.isOver()) {
      long timer =
          clientContext.after(
              lease.ttlSeconds() * 1_000,
              () -> abandon(ClientErrors.notReleased(name, lease.ttlSeconds())));
      ended.future().onComplete(none -> clientContext.cancel(timer));
      remove(Backoff.ofFailures());
    }
    return deleted;
  }

  private void remove(Backoff backoff) {
    if (lease.isOver() || clientContext.isClosed()) {
      return; // The key goes with its lease.
    }
    useUpCreation()
        .compose(none -> client.link().deleteForGood(Buffer.buffer(name)))
        .onSuccess(none -> end(Future.succeededFuture()))
        .onFailure(
            failure -> {
              if (!ClientErrors.isTemporary(failure)) {
                abandon(failure);
              }
              if (!lease.isOver()) {
                clientContext.pause(backoff).onSuccess(none -> remove(backoff));
              }
            });
  }

  /** After this, an attempt to create the key has been applied or never will be. */
  private Future<?> useUpCreation() {
    return creation == null
        ? Future.succeededFuture()
        : useCreation(new Txn().then(Operation.delete(name)))
            .recover(
                failure ->
                    creation == null ? Future.succeededFuture() : Future.failedFuture(failure));
  }

  /** The key may still exist, so its lease must not live longer than its other keys need it. */
  private void abandon(Throwable failure) {
    shared.retire();
    end(Future.failedFuture(failure));
  }

  /** The lease was revoked, lost or never granted. */
  void leaseEnded(AsyncResult<Void> how) {
    boolean isAsWanted = deleted != null && ClientErrors.isLeaseNotFound(how.cause());
    end(isAsWanted ? Future.succeededFuture() : how);
    created.tryFail(lease == null && how.failed() ? how.cause() : ClientErrors.lockLost());
  }

  private void end(AsyncResult<Void> how) {
    shared.leave(this);
    if (!ended.future().isComplete()) {
      ended.handle(how);
    }
  }
}
