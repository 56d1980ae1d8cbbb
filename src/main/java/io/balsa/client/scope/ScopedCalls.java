package io.balsa.client.scope;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks all calls that run application work under a lock, such as {@code withLock} and job runs,
 * for one client and its sessions. When the client is closed or a verticle is undeployed, it
 * cancels the calls and waits for their work. This keeps a lock from being released while its work
 * is still running.
 *
 * <p>Methods may be called from any thread, unless stated otherwise.
 */
public final class ScopedCalls {

  private static final Logger LOG = LoggerFactory.getLogger(ScopedCalls.class);

  private enum State {
    OPEN,
    /** Cancelled work may still make scoped calls, but no routine begins a round. */
    CLOSING,
    CLOSED
  }

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final ScopedCalls parent; // Null unless this instance belongs to a session.
  private final Shutdown shutdown;
  private final Set<ScopedCall> open = new LinkedHashSet<>(); // Guarded by itself.
  private final Promise<Void> drained = Promise.promise();
  private volatile State state = State.OPEN; // Written on the scheduler.

  /** Creates the tracker for a client. */
  public ScopedCalls(ClientContext clientContext) {
    this(clientContext, null);
  }

  private ScopedCalls(ClientContext clientContext, ScopedCalls parent) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.parent = parent;
    this.shutdown = parent == null ? new Shutdown(scheduler) : parent.shutdown;
  }

  public Shutdown shutdown() {
    return shutdown;
  }

  /** Returns whether these are the calls of the given client, or of one of its sessions. */
  public boolean belongsTo(ScopedCalls client) {
    return equals(client) || (parent != null && parent.belongsTo(client));
  }

  /** Creates the tracker for a session of this client. */
  public ScopedCalls ofSession(ClientContext session) {
    return new ScopedCalls(session, this);
  }

  /**
   * Begins a call that belongs to no verticle. If the client is closed, the returned call is
   * already cancelled.
   *
   * @param name identifies the call in log messages
   */
  public ScopedCall begin(String name) {
    ScopedCall call = new ScopedCall(name);
    add(call);
    return call;
  }

  private void add(ScopedCall call) {
    synchronized (open) {
      open.add(call);
    }
    call.ended().onComplete(none -> remove(call));
    if (state == State.CLOSED) { // drain() may have missed this call.
      call.cancel(clientContext.closedError());
    }
    if (parent != null) {
      parent.add(call);
    }
  }

  private void remove(ScopedCall call) {
    synchronized (open) {
      open.remove(call);
    }
  }

  private List<ScopedCall> all() {
    synchronized (open) {
      return List.copyOf(open);
    }
  }

  public boolean isEmpty() {
    return all().isEmpty();
  }

  /** Returns whether any work still relies on its lock. */
  public boolean isAtWork() {
    return all().stream().anyMatch(ScopedCall::isAtWork);
  }

  /** Returns whether the current thread is running a call's work, and so would wait for itself. */
  public boolean isCalledByWork() {
    return all().stream().anyMatch(ScopedCall::runsOnThisThread);
  }

  boolean isClosing() {
    return state != State.OPEN
        || clientContext.isClosed()
        || (parent != null && parent.isClosing());
  }

  // ---- Closing

  /**
   * Cancels all calls, and succeeds when their work has ended or is overdue. Must be called on the
   * client's scheduler.
   */
  public Future<Void> drain() {
    if (state == State.OPEN) {
      state = State.CLOSING;
      if (parent == null) {
        shutdown.begin(this);
      }
      boolean isJustCancelled = all().stream().anyMatch(call -> call.cancellation() == null);
      // The second pass cancels the calls that began during the first. It also refuses new calls,
      // so a steady load cannot prolong the drain.
      cancelAll().compose(none -> refuseAndCancel()).onComplete(none -> drained.tryComplete());
      shutdown
          .awaitWork(drained.future(), isJustCancelled)
          .onSuccess(
              hasEnded -> {
                if (!hasEnded) {
                  giveUp();
                }
              });
    }
    return drained.future();
  }

  private Future<Void> refuseAndCancel() {
    state = State.CLOSED;
    return cancelAll();
  }

  private Future<Void> cancelAll() {
    RefusedException why = clientContext.closedError();
    List<Future<Void>> working = all().stream().map(call -> call.cancel(why)).toList();
    return working.isEmpty() ? Future.succeededFuture() : onScheduler(Future.join(working));
  }

  private Future<Void> onScheduler(Future<?> future) {
    Promise<Void> promise = Promise.promise();
    future.onComplete(none -> scheduler.run(promise::complete));
    return promise.future();
  }

  private void giveUp() {
    refuseAndCancel();
    for (ScopedCall call : all()) {
      if (call.becomeOverdue()) {
        LOG.warn(
            "work has not stopped within {} ms of the close; its lock expires after its TTL {}",
            Shutdown.WORK_MILLIS,
            call.name());
      }
    }
    drained.tryComplete();
  }

  /**
   * Cancels all calls without waiting, because their locks are lost. Must be called on the client's
   * scheduler.
   */
  public void abort() {
    refuseAndCancel();
    drained.tryComplete();
  }

  // ---- Undeploying

  /**
   * Begins a call that is cancelled when the caller's verticle is undeployed.
   *
   * @param ttlSeconds the TTL of the call's lock
   */
  ScopedCall begin(String name, Scheduler caller, long ttlSeconds) {
    ScopedCall call = begin(name);
    if (caller.hasEnded()) { // Cancelled work may need another lock to clean up.
      scheduler.run(() -> awaitEnd(call, ttlSeconds));
    } else {
      Scheduler.Pending hook = caller.onEnd(() -> undeploy(call, ttlSeconds));
      call.ended().onComplete(none -> hook.cancel());
    }
    return call;
  }

  private Future<Void> undeploy(ScopedCall call, long ttlSeconds) {
    Promise<Void> over = Promise.promise();
    scheduler.run(
        () -> {
          call.cancel(ClientErrors.undeployed());
          awaitEnd(call, ttlSeconds).onComplete(over);
        });
    return over.future();
  }

  /**
   * Waits a limited time for the call to end. Vert.x drops an undeployed verticle's timers and
   * sockets, so its work may never end.
   */
  private Future<Void> awaitEnd(ScopedCall call, long ttlSeconds) {
    return shutdown
        .awaitWork(call.ended(), /* isJustCancelled= */ true)
        .andThen(
            hasEnded -> {
              if (!hasEnded.result()) {
                releaseLater(call, ttlSeconds);
              }
            })
        .mapEmpty();
  }

  /**
   * Releases the lock after its TTL, as if the process had crashed. The lock would not expire by
   * itself, because its lease serves other locks and is still renewed.
   */
  private void releaseLater(ScopedCall call, long ttlSeconds) {
    call.cancel(ClientErrors.undeployed());
    if (call.becomeOverdue()) {
      LOG.warn(
          "work has not stopped within {} ms of the undeployment;"
              + " its lock is released after its TTL {}",
          Shutdown.WORK_MILLIS,
          call.name());
      scheduler.after(TimeUnit.SECONDS.toMillis(ttlSeconds), call::abandon);
    }
  }
}
