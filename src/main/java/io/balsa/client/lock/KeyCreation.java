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
 * The attempts to create one {@link QueueKey}. All carry one idempotency key of the lease, which is
 * used up before the deletion: a delayed attempt cannot bring the key back.
 */
final class KeyCreation {
  /** Where a key stood when it was created. */
  enum Position {
    FIRST,
    BEHIND,
    /** An earlier attempt has created it, so the queue must be read. */
    UNKNOWN,
    /** It was not created, because it would have had to wait. */
    NONE
  }

  /** The outcome. */
  record Result(long revision, Position position) {}

  private final Channel channel;
  private final SharedLease shared;
  private final KeptLease lease;
  private final String prefix;
  private final String name;
  private final boolean isLeaseReused;
  private OnceKey idempotencyKey; // Null unless an attempt may yet be applied.
  private int possiblyAppliedAttempts; // Attempts; the key cannot exist while this is 0.
  private boolean isStopped;

  /**
   * Sends nothing yet. The lease is granted.
   *
   * @param isLeaseReused if so, a refusal is not repeated: the caller tries another lease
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
   * A transaction that reads nothing shares a batch with other calls, such as a release.
   *
   * @param mayWait if not, the key is created only in an empty queue
   */
  Future<Result> start(Buffer value, boolean mayWait) {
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
  private Future<Result> createIfMissing(Operation put) {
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

  private Future<Result> send(LinkCall<TxnResult> call) {
    return Retry.until(
            channel.scheduler(), Deadline.NEVER, this::isWorthRepeating, () -> attempt(call))
        .map(this::read);
  }

  /** Takes the result of either transaction: the cluster may remember that of the first. */
  private Result read(TxnResult result) {
    OperationResult put = find(result, "put");
    OperationResult get = find(result, "get");
    if (put != null) { // Either the condition or the read says whether the queue was empty.
      boolean isFirst = result.succeeded() && (get == null || get.count() == 1);
      return new Result(put.revision(), isFirst ? Position.FIRST : Position.BEHIND);
    }
    if (get.items().isEmpty()) {
      possiblyAppliedAttempts = 0; // No attempt has created it, and none will.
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

  /** The link must not repeat it: each attempt that was not refused counts. */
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

  /** Makes no further attempt. Returns whether the key exists, or may yet. */
  boolean stop() {
    isStopped = true;
    return possiblyAppliedAttempts > 0;
  }

  /** After this, an attempt has been applied or never will be. */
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
