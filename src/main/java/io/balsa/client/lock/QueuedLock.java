package io.balsa.client.lock;

import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Supplier;

/**
 * A lock or a leadership, from its request to its release. It waits for its turn among the requests
 * of its client, and then with a {@link QueueKey} in the cluster.
 *
 * <p>A member holds the waiter and answers when its key is first. If the member refuses that, as
 * those before 0.3.0 do, the waiter reads the queue and watches the key directly before its own. A
 * waiter that can hold beside others reads the queue too, and watches all of it.
 *
 * <p>Once its wait has ended, the request takes at most the request timeout more. Confined to the
 * client's scheduler, except for the methods of the interfaces.
 */
final class QueuedLock implements BalsaLock, Leadership {
  private final Watches watches;
  private final Channel channel;
  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final LocalQueues queues;
  private final LockRequest request;
  private final Supplier<SharedLease> leases;
  private final Promise<QueuedLock> acquired = Promise.promise();
  private Scheduler.Pending waitTimer = Scheduler.Pending.NONE;
  private Scheduler.Pending deadline; // Null until the wait has ended.
  private DeletionWatch predecessor; // Null until one is found.
  private boolean hasTurn;
  private boolean isBehind; // Another key was found ahead.
  private Throwable givenUp; // Why; null while it waits or holds.
  private QueueKey key; // Null before its turn.
  private long createRevision;

  QueuedLock(
      Watches watches, LocalQueues queues, LockRequest request, Supplier<SharedLease> leases) {
    this.watches = watches;
    this.channel = watches.channel();
    this.clientContext = channel.context();
    this.scheduler = channel.scheduler();
    this.queues = queues;
    this.request = request;
    this.leases = leases;
  }

  /** Completes when the lock is held. */
  Future<QueuedLock> acquire() {
    // It must not be refused merely because another request of this client is in flight.
    boolean isSharedAttempt = request.isShared() && !mayWait();
    hasTurn = isSharedAttempt || queues.enter(request.prefix(), this);
    long millis = request.waitMillis();
    if (millis > 0) {
      waitTimer = scheduler.after(millis, () -> giveUp(ClientErrors.lockTimeout(millis)));
    }
    if (isSharedAttempt) {
      enqueueIfThereIsRoom();
    } else if (hasTurn) {
      enqueue(true);
    }
    request.stop().onComplete(none -> scheduler.run(this::stopWaiting));
    return acquired.future();
  }

  /**
   * The request before it holds the lock or has failed.
   *
   * @param atOnce so that it shares a batch with a release; not after a failure, which may recur
   */
  void takeTurn(boolean atOnce) {
    hasTurn = true;
    if (!atOnce) {
      scheduler.later(() -> takeTurn(true));
    } else if (isWaiting()) {
      enqueue(true);
    }
  }

  boolean wasGranted() {
    return acquired.future().succeeded();
  }

  /** Fails a request that has not had its turn. */
  void refuse(Throwable failure) {
    giveUp(failure);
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
    return channel
        .send(
            LinkCalls.txn(new Txn().when(held()).then(Operation.put(key(), other, key.leaseId()))))
        .compose(
            done ->
                done.succeeded()
                    ? Future.succeededFuture()
                    : Future.failedFuture(ClientErrors.leadershipLost(key())));
  }

  // ---- Waiting

  private boolean isWaiting() {
    return givenUp == null && !acquired.future().isComplete();
  }

  private boolean mayWait() {
    return !request.stop().isComplete();
  }

  private void stopWaiting() {
    if (isBehind || !hasTurn) {
      giveUp(ClientErrors.lockBusy());
    } else if (isWaiting()) {
      startDeadline();
    }
  }

  /** The keys of attempts that are bound to fail would turn other attempts away. */
  private void enqueueIfThereIsRoom() {
    LockQueue.read(channel, request.prefix(), 0)
        .onSuccess(
            queue -> {
              if (!HolderLimit.hasRoom(queue.keys(), request.limit())) {
                giveUp(ClientErrors.lockBusy());
              } else if (isWaiting()) {
                enqueue(true);
              }
            })
        .onFailure(this::failed);
  }

  /** A lease that was kept from earlier locks may be gone, or unusable because of their keys. */
  private void enqueue(boolean mayChangeLease) {
    key = new QueueKey(channel, request, leases.get());
    key.create(request.value(), mayWait() || request.isShared())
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
    switch (created.place()) {
      case FIRST -> hold();
      case UNKNOWN -> readQueue();
      case BEHIND, NONE -> {
        if (request.isShared()) {
          readQueue();
        } else if (staysBehind()) {
          waitAtMember();
        }
      }
    }
  }

  /** Another key is ahead: gives up if the request may not wait. */
  private boolean staysBehind() {
    isBehind = true;
    if (!mayWait()) {
      giveUp(ClientErrors.lockBusy());
    }
    return isWaiting();
  }

  private void waitAtMember() {
    Retry.until(
            scheduler,
            Deadline.NEVER,
            failure -> isWaiting() && !ClientErrors.isOverload(failure),
            () -> channel.link().send(LinkCalls.waitForLock(key(), createRevision)))
        .onSuccess(
            place -> {
              switch (place) {
                case FIRST -> hold();
                case GONE -> lost();
                case WAITING -> {
                  if (isWaiting()) {
                    waitAtMember();
                  }
                }
              }
            })
        .onFailure(failure -> readQueue());
  }

  private void readQueue() {
    if (isWaiting()) {
      clientContext
          .retry(() -> LockQueue.read(channel, request.prefix(), 0), this::isWaiting)
          .onSuccess(this::find)
          .onFailure(this::failed);
    }
  }

  private void find(LockQueue queue) {
    if (!isWaiting()) {
      return;
    }
    List<KeyValue> ahead = queue.before(createRevision);
    if (!queue.has(createRevision)) {
      lost();
    } else if (HolderLimit.hasRoom(ahead, request.limit())) {
      hold();
    } else if (staysBehind()) {
      predecessor = watch(ahead, queue.revision() + 1);
      predecessor.deleted().onSuccess(none -> readQueue()).onFailure(this::failed);
    }
  }

  /** Waits for the deletion that makes room for this key, or for its own. */
  private DeletionWatch watch(List<KeyValue> ahead, long from) {
    if (!request.isShared()) {
      return new DeletionWatch(watches, ahead.get(ahead.size() - 1).key(), from);
    }
    return DeletionWatch.ofPrefix(
        watches,
        request.prefix(),
        from,
        deleted ->
            ahead.removeIf(other -> other.key().equals(deleted))
                ? HolderLimit.hasRoom(ahead, request.limit())
                : deleted.toString().equals(key()));
  }

  // ---- The end of the wait

  private void hold() {
    key.expireIfOverdue();
    if (clientContext.isClosed()) {
      lost();
    } else if (isWaiting()) {
      key.hold();
      cancelTimers();
      try {
        acquired.complete(this);
      } finally { // In this order, the next request finds a lock free that was released at once.
        queues.leave(request.prefix(), this, null);
      }
    }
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

  /** Fails the request once its key is deleted, so that the next one can proceed. */
  private void giveUp(Throwable failure) {
    if (!isWaiting()) {
      return;
    }
    givenUp = failure;
    if (predecessor != null) {
      predecessor.cancel();
    }
    Future<Void> deleted = key == null ? Future.succeededFuture() : key.delete();
    if (!deleted.isComplete()) {
      startDeadline();
    }
    deleted.onComplete(none -> fail());
  }

  private void startDeadline() {
    if (deadline == null) {
      long millis = channel.link().timeoutMillis();
      deadline =
          scheduler.after(
              millis,
              () -> {
                giveUp(ClientErrors.timeout("lock: no member responded within " + millis + " ms"));
                fail();
              });
    }
  }

  private void fail() {
    if (!acquired.future().isComplete()) {
      cancelTimers();
      boolean isOutage = clientContext.isClosed() || ClientErrors.isTemporary(givenUp);
      queues.leave(request.prefix(), this, isOutage ? givenUp : null);
      acquired.fail(givenUp);
    }
  }

  private void cancelTimers() {
    waitTimer.cancel();
    if (deadline != null) {
      deadline.cancel();
    }
  }
}
