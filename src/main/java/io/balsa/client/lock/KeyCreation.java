package io.balsa.client.lock;

import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.OperationResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * Creates the key with which a request joins a lock's queue (a {@link QueueKey}), and retries until
 * it knows whether the key was created.
 *
 * <p>The client later deletes this queue key to leave the queue. An attempt that was delayed in the
 * network could then recreate it, and so block the lock. All attempts therefore carry the same
 * request ID (an idempotency key). The cluster applies at most one write with that ID.
 *
 * <p>The client may have to leave the queue before any attempt is known to have arrived. It then
 * first sends a deletion with the same ID. That uses up the ID, so a late attempt has no effect.
 */
final class KeyCreation {
  /** The key's position in the queue when it was created. */
  enum Position {
    FIRST,
    BEHIND,
    /** An earlier attempt created the key, so its position must be looked up. */
    UNKNOWN,
    /** The key was not created, because it would have had to wait. */
    NONE
  }

  /** The key's create revision and its position in the queue. */
  record Result(long revision, Position position) {}

  private final Channel channel;
  private final SharedLease shared;
  private final KeptLease lease;
  private final String prefix;
  private final String name;
  private final boolean isLeaseReused;
  private OnceKey idempotencyKey; // Null unless an attempt may yet be applied.
  private int possiblyAppliedAttempts; // The key cannot exist while this is 0.
  private boolean isStopped;

  /**
   * Prepares the creation without sending anything. The lease must already be granted.
   *
   * @param isLeaseReused if true, a refused attempt is not retried, because the caller tries
   *     another lease
   */
  KeyCreation(
      Channel channel, SharedLease shared, String prefix, String name, boolean isLeaseReused) {
    this.channel = channel;
    this.shared = shared;
    this.lease = shared.granted().result();
    this.prefix = prefix;
    this.name = name;
    this.isLeaseReused = isLeaseReused;
  }

  /**
   * Creates the key. Where possible, the transaction reads nothing, so that it can share a batch
   * with other calls such as a release.
   *
   * @param mayWait if false, the key is created only in an empty queue
   */
  Future<Result> start(Buffer value, boolean mayWait) {
    Operation put = Operation.put(name, value, lease.id());
    Txn txn = new Txn().then(put).otherwise(mayWait ? put : Operation.get(name));
    return create(LinkCalls.txnIfNone(prefix, txn), put);
  }

  private Future<Result> create(LinkCall<TxnResult> call, Operation put) {
    return Retry.until(
            channel.scheduler(), Deadline.NEVER, this::isWorthRepeating, () -> attempt(call))
        .map(this::read)
        .recover(
            failure ->
                ClientErrors.isForgotten(failure)
                    ? createIfMissing(put)
                    : Future.failedFuture(failure));
  }

  /**
   * Creates the key unless it exists. This is needed when later keys have overtaken an attempt, so
   * that the cluster has forgotten its outcome. The next attempt then has a new idempotency key,
   * and may find that the key exists.
   */
  private Future<Result> createIfMissing(Operation put) {
    Txn txn =
        new Txn()
            .when(Condition.missing(name))
            .then(put)
            .then(Operation.getPrefix(prefix, 1))
            .otherwise(Operation.get(name));
    return create(LinkCalls.txn(txn), put);
  }

  /**
   * Interprets the result of either kind of transaction, because the cluster may respond to the
   * fallback with the remembered result of the first kind.
   */
  private Result read(TxnResult result) {
    OperationResult put = find(result, "put");
    OperationResult get = find(result, "get");
    if (put != null) { // Either the condition or the read says whether the queue was empty.
      boolean isFirst = result.succeeded() && (get == null || get.count() == 1);
      return new Result(put.revision(), isFirst ? Position.FIRST : Position.BEHIND);
    }
    if (get.items().isEmpty()) {
      possiblyAppliedAttempts = 0; // No attempt has created the key, and none will.
      return new Result(0, Position.NONE);
    }
    return new Result(get.items().get(0).createRevision(), Position.UNKNOWN);
  }

  private static OperationResult find(TxnResult result, String kind) {
    for (OperationResult each : result.results()) {
      if (each.kind().equals(kind)) {
        return each;
      }
    }
    return null;
  }

  private boolean isWorthRepeating(Throwable failure) {
    return !isStopped
        && !lease.isOver()
        && !ClientErrors.isFull(failure)
        && (possiblyAppliedAttempts > 0 || !isLeaseReused);
  }

  private Future<TxnResult> attempt(LinkCall<TxnResult> call) {
    if (isStopped || channel.context().isClosed()) {
      return Future.failedFuture(ClientErrors.lockLost());
    }
    if (idempotencyKey == null) {
      idempotencyKey = new OnceKey(lease.id(), shared.nextNumber());
    }
    possiblyAppliedAttempts++;
    return sendOnce(call)
        .onFailure(
            failure -> {
              if (failure instanceof RefusedException
                  && !ClientErrors.isIdempotencyKeySpent(failure)) {
                possiblyAppliedAttempts--;
              }
            });
  }

  /**
   * Sends one attempt. The link must not retry it, because this class has to count every attempt
   * that may have been applied.
   */
  private Future<TxnResult> sendOnce(LinkCall<TxnResult> call) {
    return channel
        .link()
        .send(call.once(idempotencyKey).as(Effect.WRITE))
        .andThen(
            answer -> {
              if (answer.succeeded() || ClientErrors.isIdempotencyKeySpent(answer.cause())) {
                idempotencyKey = null;
              } else if (ClientErrors.isLeaseNotFound(answer.cause())) {
                lease.lose(answer.cause());
              }
            });
  }

  /** Stops retrying, and returns whether the key exists or may still be created. */
  boolean stop() {
    isStopped = true;
    return possiblyAppliedAttempts > 0;
  }

  /** Ensures that every earlier attempt has either been applied already or never will be. */
  Future<?> consumeIdempotencyKey() {
    return idempotencyKey == null
        ? Future.succeededFuture()
        : sendOnce(LinkCalls.txn(new Txn().then(Operation.delete(name))))
            .recover(
                failure ->
                    idempotencyKey == null
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
  }
}
