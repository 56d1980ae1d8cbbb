package io.balsa.client.recipe;

import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.OperationResult;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * A lock or a leadership, from its request to its release, as in etcd's v3lock and v3election: a
 * key with a lease of its own in a queue. The key with the lowest create revision holds the lock. A
 * waiter watches only the key directly before its own, so that a release wakes one waiter.
 *
 * <p>Confined to the client context, except for the methods of the interfaces.
 */
final class QueuedLock implements BalsaLock, Leadership {
  private final StandardClient client;
  private final ClientContext clientContext;
  private final String prefix;
  private final Buffer value;
  private final Promise<QueuedLock> acquired = Promise.promise();
  private long timer = -1;
  private DeletionWatch predecessor; // Null until one is found.
  private boolean mayWait = true;
  private boolean isGivenUp;
  private Lease lease; // Null until it is granted.
  private String key;
  private long createRevision;

  private QueuedLock(StandardClient client, String prefix, Buffer value) {
    this.client = client;
    this.clientContext = client.context();
    this.prefix = prefix;
    this.value = value;
  }

  /**
   * Completes when the lock is held. Must be called on the client context.
   *
   * @param stop once it completes, the request is refused instead of waiting behind another key
   */
  static Future<QueuedLock> acquire(
      StandardClient client, String prefix, Buffer value, LockOptions options, Future<?> stop) {
    long waitMillis = options.getWaitMillis();
    if (waitMillis < 0) {
      return Future.failedFuture(
          ClientErrors.invalid("waitMillis: found " + waitMillis + ", expected 0 or more"));
    }
    QueuedLock lock = new QueuedLock(client, prefix, value);
    if (waitMillis > 0) {
      lock.timer =
          lock.clientContext.after(
              waitMillis, () -> lock.giveUp(ClientErrors.lockTimeout(waitMillis)));
    }
    stop.onComplete(none -> lock.clientContext.run(lock::stopWaiting));
    client.lease(options.getTtlSeconds()).onSuccess(lock::enqueue).onFailure(lock::giveUp);
    return lock.acquired.future();
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public long fencingToken() {
    return createRevision;
  }

  @Override
  public Condition held() {
    return Condition.createRevisionIs(key, createRevision);
  }

  @Override
  public Future<Void> ended() {
    return lease.ended();
  }

  @Override
  public Future<Void> unlock() {
    return lease.revoke();
  }

  @Override
  public Future<Void> resign() {
    return lease.revoke();
  }

  @Override
  public Future<Void> proclaim(Buffer other) {
    return client
        .txn(new Txn().when(held()).then(Operation.put(key, other, lease.id())))
        .compose(
            done ->
                done.succeeded()
                    ? Future.succeededFuture()
                    : Future.failedFuture(ClientErrors.leadershipLost(key)));
  }

  private boolean isWaiting() {
    return !isGivenUp && !acquired.future().isComplete();
  }

  private void stopWaiting() {
    mayWait = false;
    if (predecessor != null) {
      giveUp(ClientErrors.lockBusy());
    }
  }

  private void enqueue(Lease granted) {
    if (isGivenUp) {
      granted.revoke();
      return;
    }
    lease = granted;
    key = prefix + lease.id();
    lease
        .ended()
        .onComplete(
            none ->
                giveUp(
                    clientContext.isClosed()
                        ? clientContext.closedError()
                        : ClientErrors.lockLost()));
    Txn create =
        new Txn()
            .when(Condition.missing(key))
            .then(Operation.put(key, value, lease.id()))
            .otherwise(Operation.get(key));
    // Safe to repeat: nobody else uses this key.
    clientContext
        .retry(() -> client.txn(create), this::isWaiting)
        .onSuccess(
            created -> {
              createRevision = createRevision(created);
              readQueue();
            })
        .onFailure(this::failed);
  }

  private static long createRevision(TxnResult created) {
    OperationResult result = created.results().get(0);
    return created.succeeded() ? result.revision() : result.items().get(0).createRevision();
  }

  private void readQueue() {
    clientContext
        .retry(() -> LockQueue.read(client, prefix, 0), this::isWaiting)
        .onSuccess(this::find)
        .onFailure(this::failed);
  }

  private void find(LockQueue queue) {
    if (!isWaiting()) {
      return;
    }
    if (!queue.has(createRevision)) {
      giveUp(ClientErrors.lockLost());
      return;
    }
    KeyValue before = queue.before(createRevision).orElse(null);
    if (before == null) {
      clientContext.cancel(timer);
      acquired.complete(this);
      return;
    }
    if (!mayWait) {
      giveUp(ClientErrors.lockBusy());
      return;
    }
    predecessor = new DeletionWatch(client, before.key(), queue.revision() + 1);
    predecessor
        .deleted()
        .onSuccess(
            none -> {
              if (isWaiting()) {
                readQueue();
              }
            })
        .onFailure(this::failed);
  }

  private void failed(Throwable failure) {
    giveUp(ClientErrors.isLeaseNotFound(failure) ? ClientErrors.lockLost() : failure);
  }

  /**
   * Ends the wait. Fails the request only after the key is deleted and the next one can proceed.
   */
  private void giveUp(Throwable failure) {
    if (!isWaiting()) {
      return;
    }
    isGivenUp = true;
    clientContext.cancel(timer);
    if (predecessor != null) {
      predecessor.cancel();
    }
    Future<Void> revoked = lease == null ? Future.succeededFuture() : lease.revoke();
    revoked.onComplete(none -> acquired.fail(failure));
  }
}
