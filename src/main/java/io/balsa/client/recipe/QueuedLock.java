package io.balsa.client.recipe;

import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * A lock or a leadership, from its request to its release, as in etcd's v3lock and v3election: a
 * {@link QueueKey} in a queue. The key with the lowest create revision holds the lock.
 *
 * <p>A member holds the waiter and answers when its key is first. If the member refuses that, as
 * those before 0.3.0 do, the waiter reads the queue and watches the key directly before its own.
 *
 * <p>Confined to the client context, except for the methods of the interfaces.
 */
final class QueuedLock implements BalsaLock, Leadership {
  private final StandardClient client;
  private final ClientContext clientContext;
  private final String prefix;
  private final Buffer value;
  private final Supplier<SharedLease> leases;
  private final Promise<QueuedLock> acquired = Promise.promise();
  private long timer = -1;
  private DeletionWatch predecessor; // Null until one is found.
  private boolean mayWait = true;
  private boolean isBehind; // Another key was found ahead.
  private boolean isGivenUp;
  private QueueKey key;
  private long createRevision;

  private QueuedLock(
      StandardClient client, String prefix, Buffer value, Supplier<SharedLease> leases) {
    this.client = client;
    this.clientContext = client.context();
    this.prefix = prefix;
    this.value = value;
    this.leases = leases;
  }

  /**
   * Completes when the lock is held. Must be called on the client context.
   *
   * @param stop once it completes, the request is refused instead of waiting behind another key
   */
  static Future<QueuedLock> acquire(
      StandardClient client, String prefix, Buffer value, LockOptions options, Future<?> stop) {
    Supplier<SharedLease> leases = () -> client.sharedLease(options.getTtlSeconds());
    return acquire(client, prefix, value, leases, options.getWaitMillis(), stop);
  }

  /** The same, with a key on a lease of the caller's choice. */
  static Future<QueuedLock> acquire(
      StandardClient client,
      String prefix,
      Buffer value,
      Supplier<SharedLease> leases,
      long waitMillis,
      Future<?> stop) {
    if (waitMillis < 0) {
      return Future.failedFuture(
          ClientErrors.invalid("waitMillis: found " + waitMillis + ", expected 0 or more"));
    }
    QueuedLock lock = new QueuedLock(client, prefix, value, leases);
    if (waitMillis > 0) {
      lock.timer =
          lock.clientContext.after(
              waitMillis, () -> lock.giveUp(ClientErrors.lockTimeout(waitMillis)));
    }
    stop.onComplete(none -> lock.clientContext.run(lock::stopWaiting));
    lock.enqueue(true);
    return lock.acquired.future();
  }

  @Override
  public String key() {
    return key.name();
  }

  @Override
  public long fencingToken() {
    return createRevision;
  }

  @Override
  public Condition held() {
    return Condition.createRevisionIs(key(), createRevision);
  }

  @Override
  public Future<Void> ended() {
    return ClientContext.toCaller(key.ended());
  }

  @Override
  public Future<Void> unlock() {
    return clientContext.release(key::delete);
  }

  @Override
  public Future<Void> resign() {
    return unlock();
  }

  @Override
  public Future<Void> proclaim(Buffer other) {
    return client
        .txn(new Txn().when(held()).then(Operation.put(key(), other, key.leaseId())))
        .compose(
            done ->
                done.succeeded()
                    ? Future.succeededFuture()
                    : Future.failedFuture(ClientErrors.leadershipLost(key())));
  }

  private boolean isWaiting() {
    return !isGivenUp && !acquired.future().isComplete();
  }

  private void stopWaiting() {
    mayWait = false;
    if (isBehind) {
      giveUp(ClientErrors.lockBusy());
    }
  }

  /** A lease that was kept from earlier locks may be gone, or unusable because of their keys. */
  private void enqueue(boolean mayChangeLease) {
    key = new QueueKey(client, prefix, leases.get());
    key.create(value)
        .onSuccess(this::enqueued)
        .onFailure(
            failure -> {
              if (mayChangeLease && key.isLeaseReused() && isWaiting()) {
                key.retireLease();
                key.delete();
                enqueue(false);
              } else {
                failed(failure);
              }
            });
  }

  private void enqueued(QueueKey.Created created) {
    createRevision = created.revision();
    key.ended().onComplete(none -> lost());
    if (!isWaiting()) {
      return;
    }
    if (created.keys() == 1) {
      hold();
    } else if (created.keys() == 0) {
      readQueue();
    } else if (staysBehind()) {
      waitAtMember(Backoff.ofFailures());
    }
  }

  /** Another key is ahead: gives up if the request may not wait. */
  private boolean staysBehind() {
    isBehind = true;
    if (!mayWait) {
      giveUp(ClientErrors.lockBusy());
    }
    return mayWait;
  }

  private void waitAtMember(Backoff backoff) {
    if (!isWaiting()) {
      return;
    }
    client
        .link()
        .waitForLock(key(), createRevision)
        .onSuccess(
            place -> {
              switch (String.valueOf(place)) {
                case "first" -> hold();
                case "gone" -> lost();
                case "waiting" -> waitAtMember(Backoff.ofFailures());
                default -> readQueue();
              }
            })
        .onFailure(
            failure -> {
              if (clientContext.isClosed()) {
                lost();
              } else if (ClientErrors.isTemporary(failure) && !ClientErrors.isOverload(failure)) {
                clientContext.pause(backoff).onSuccess(none -> waitAtMember(backoff));
              } else {
                readQueue();
              }
            });
  }

  private void hold() {
    key.expireIfOverdue();
    if (clientContext.isClosed()) {
      lost();
    } else if (isWaiting()) {
      clientContext.cancel(timer);
      acquired.complete(this);
    }
  }

  private void readQueue() {
    if (!isWaiting()) {
      return;
    }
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
      lost();
      return;
    }
    KeyValue before = queue.before(createRevision).orElse(null);
    if (before == null) {
      hold();
      return;
    }
    if (!staysBehind()) {
      return;
    }
    predecessor = new DeletionWatch(client, before.key(), queue.revision() + 1);
    predecessor.deleted().onSuccess(none -> readQueue()).onFailure(this::failed);
  }

  private void lost() {
    if (isWaiting()) {
      failed(ClientErrors.lockLost());
    }
  }

  private void failed(Throwable failure) {
    if (clientContext.isClosed()) {
      giveUp(clientContext.closedError());
    } else {
      giveUp(ClientErrors.isLeaseNotFound(failure) ? ClientErrors.lockLost() : failure);
    }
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
    key.delete().onComplete(none -> acquired.fail(failure));
  }
}
