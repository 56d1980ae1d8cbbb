package io.balsa.client.lock;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Checks;
import io.balsa.engine.request.Request.LockWait.Until;
import io.vertx.core.Future;

/**
 * Takes a position in a lock's queue by creating a key in the cluster, and waits until that key
 * holds the lock. An entry waits on behalf of one caller. If that caller gives up, {@link
 * LocalQueue} can pass the entry to another caller of the same client.
 *
 * <p>An entry long-polls a member, which responds when the key holds the lock. For a read lock or
 * semaphore, it first asks whether the key has to wait at all, because a caller may be unwilling
 * to.
 *
 * <p>The fallback is to watch the whole queue through a {@link QueueView}. An entry does so if the
 * member has no room for the long poll. It also does so if its client has very many entries in this
 * queue.
 */
final class LockQueueEntry {
  private enum State {
    /** The key is being created, or its position in the queue is not known yet. */
    UNKNOWN,
    /** Another key is ahead. */
    BEHIND,
    /** The entry has acquired the lock or has failed, and the local queue is being notified. */
    DECIDED,
    /** The key has been handed to a holder, or is being deleted. */
    OVER;

    boolean mayBecome(State next) {
      return next.compareTo(this) > 0;
    }
  }

  private final Channel channel;
  private final ClientContext clientContext;
  private final LocalQueue queue;
  private final LockRequest request;
  private State state = State.UNKNOWN;
  private QueueKey key;
  private long revision; // 0 until its key is created.
  private QueueView view; // Null unless this entry waits through the view.

  /** Creates an entry with the limit, lease and value of the given request. */
  LockQueueEntry(Channel channel, LocalQueue queue, LockRequest request) {
    this.channel = channel;
    this.clientContext = channel.context();
    this.queue = queue;
    this.request = request;
  }

  LockRequest request() {
    return request;
  }

  QueueKey key() {
    return key;
  }

  String name() {
    return key.name();
  }

  /** Returns the key's create revision. */
  long revision() {
    return revision;
  }

  /** Returns whether the key's creation has begun, so that the key exists or may still appear. */
  boolean hasName() {
    return key.name() != null;
  }

  private void become(State next) {
    Checks.invariant(state.mayBecome(next), "a queue entry cannot go from %s to %s", state, next);
    state = next;
  }

  private boolean isWaiting() {
    return state == State.UNKNOWN || state == State.BEHIND;
  }

  // ---- Waiting

  /**
   * Creates the key.
   *
   * @param ifOccupied null to wait for the lock. Otherwise the key is created only in an empty
   *     queue, and this callback runs if the queue was not empty
   */
  void open(Runnable ifOccupied) {
    create(ifOccupied, true);
  }

  /**
   * Creates the key, and retries once with another lease if a reused lease fails. A lease kept from
   * earlier locks may be gone, or unusable because of their keys.
   */
  private void create(Runnable ifOccupied, boolean mayChangeLease) {
    key = new QueueKey(channel, request, request.leases().get());
    key.create(request.value(), ifOccupied == null)
        .onComplete(
            created -> created(created, ifOccupied),
            failure -> {
              if (mayChangeLease && key.isLeaseReused() && isWaiting()) {
                key.retireLease();
                key.delete();
                create(ifOccupied, false);
              } else {
                fail(failure);
              }
            });
  }

  private void created(KeyCreation.Result created, Runnable ifOccupied) {
    revision = created.revision();
    key.ended().onComplete(none -> lost());
    if (!isWaiting()) {
      return;
    }
    switch (created.position()) {
      case FIRST -> onTurn();
      case UNKNOWN -> waitUntil(Until.KNOWN);
      case NONE -> {
        become(State.DECIDED);
        ifOccupied.run();
      }
      case BEHIND -> {
        if (request.isShared()) { // The older keys may leave room for this key.
          waitUntil(Until.KNOWN);
        } else {
          waitForTurn();
        }
      }
    }
  }

  private void waitForTurn() {
    onBehind();
    waitUntil(request.isShared() ? Until.HELD : Until.FIRST);
  }

  private void enterView() {
    if (isWaiting()) {
      view = queue.view();
      view.add(this);
    }
  }

  private void waitUntil(Until until) {
    if (!isWaiting()) {
      return;
    }
    if (!queue.mayLongPoll()) {
      enterView();
      return;
    }
    Retry.until(
            channel.scheduler(),
            Deadline.NEVER,
            failure -> isWaiting() && !ClientErrors.isOverload(failure),
            () -> channel.link().send(LinkCalls.waitForLock(name(), revision, until)))
        .onComplete(
            answer -> {
              switch (answer.state()) {
                case FIRST, HELD -> onTurn();
                case BEHIND -> waitForTurn();
                case WAITING -> waitUntil(until);
                case GONE -> lost();
              }
            },
            failure -> enterView());
  }

  // ---- Outcomes

  void onBehind() {
    if (state == State.UNKNOWN) {
      become(State.BEHIND);
      queue.onBehind(this);
    }
  }

  void onTurn() {
    key.expireIfOverdue();
    if (clientContext.isClosed()) {
      lost();
    } else if (isWaiting()) {
      decide();
      queue.onTurn(this);
    }
  }

  void lost() {
    fail(ClientErrors.lockLost());
  }

  void fail(Throwable failure) {
    if (isWaiting()) {
      decide();
      queue.failed(this, explained(failure));
    }
  }

  private Throwable explained(Throwable failure) {
    if (clientContext.isClosed()) {
      return clientContext.closedError();
    }
    return ClientErrors.isLeaseNotFound(failure)
        ? ClientErrors.lockLost()
        : ClientErrors.explainDenial(failure, request.prefix());
  }

  private void decide() {
    become(State.DECIDED);
    leaveView();
  }

  private void leaveView() {
    if (view != null) {
      view.remove(this);
    }
  }

  /** Hands the key over to its holder, once the key has acquired the lock. */
  HeldLock take() {
    become(State.OVER);
    key.hold();
    return new HeldLock(channel, request.kind(), key, revision);
  }

  /**
   * Deletes the key. Completes when the key is gone, or the client has stopped waiting for that.
   */
  Future<Void> drop() {
    become(State.OVER);
    leaveView();
    return key.delete();
  }
}
