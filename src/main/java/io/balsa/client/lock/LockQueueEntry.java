package io.balsa.client.lock;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Checks;
import io.vertx.core.Future;

/**
 * A key that waits for its turn in the cluster. It belongs to its {@link LocalQueue}, and outlives
 * the request for which it was created if another can use it.
 *
 * <p>A member holds an exclusive waiter, and answers when its key is first. A key that can hold
 * beside others is judged by the {@link QueueView}. So is an exclusive one if the member refuses to
 * hold it, as those before 0.3.0 do.
 */
final class LockQueueEntry {
  private enum State {
    /** Its key is being created, or has yet to be found in the queue. */
    UNKNOWN,
    /** Another key is ahead. */
    BEHIND,
    /** It has had its turn or has failed, and its queue is being told. */
    DECIDED,
    /** Its key is held, or is being deleted. */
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
  private QueueView view; // Null unless it is judged there.

  /** With the limit, lease and value of this request. */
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

  /** The create revision of its key. */
  long revision() {
    return revision;
  }

  /** Whether its key exists, or may yet. */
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
   * @param ifOccupied null to wait; otherwise the key is created only in an empty queue, and this
   *     runs if it was not
   */
  void open(Runnable ifOccupied) {
    create(ifOccupied, true);
  }

  /** A lease that was kept from earlier locks may be gone, or unusable because of their keys. */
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
      case UNKNOWN -> enterView();
      case NONE -> {
        become(State.DECIDED);
        ifOccupied.run();
      }
      case BEHIND -> {
        if (request.isShared()) {
          enterView();
        } else {
          onBehind();
          waitAtMember();
        }
      }
    }
  }

  private void enterView() {
    if (isWaiting()) {
      view = queue.view();
      view.add(this);
    }
  }

  private void waitAtMember() {
    if (!isWaiting()) {
      return;
    }
    Retry.until(
            channel.scheduler(),
            Deadline.NEVER,
            failure -> isWaiting() && !ClientErrors.isOverload(failure),
            () -> channel.link().send(LinkCalls.waitForLock(name(), revision)))
        .onComplete(
            answer -> {
              switch (answer) {
                case FIRST -> onTurn();
                case GONE -> lost();
                case WAITING -> waitAtMember();
              }
            },
            failure -> enterView());
  }

  // ---- What becomes of it

  void onBehind() {
    if (state == State.UNKNOWN) {
      become(State.BEHIND);
      queue.isBehind(this);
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
    if (ClientErrors.isDenied(failure)) {
      return ClientErrors.deniedOn(failure, request.prefix());
    }
    return ClientErrors.isLeaseNotFound(failure) ? ClientErrors.lockLost() : failure;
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

  /** Hands over the key, which has its turn. */
  HeldLock take() {
    become(State.OVER);
    key.hold();
    return new HeldLock(channel, request.kind(), key, revision);
  }

  /** Gives up the key; completes when it is deleted, or the client has stopped waiting for that. */
  Future<Void> drop() {
    become(State.OVER);
    leaveView();
    return key.delete();
  }
}
