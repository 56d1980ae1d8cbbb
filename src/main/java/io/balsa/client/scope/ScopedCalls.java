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
 * The open scoped calls of one client and its sessions. It lets a hold outlast its work: a close or
 * an undeployment cancels the calls, and waits for their work. Any thread, unless stated otherwise.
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
  private final ScopedCalls parent; // Null unless it belongs to a session.
  private final Shutdown shutdown;
  private final Set<ScopedCall> open = new LinkedHashSet<>(); // Guarded by itself.
  private final Promise<Void> drained = Promise.promise();
  private volatile State state = State.OPEN; // Written on the scheduler.

  /** Of a client. */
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

  /** Of a session of this client. */
  public ScopedCalls ofSession(ClientContext session) {
    return new ScopedCalls(session, this);
  }

  /**
   * Begins a call that belongs to no verticle. In a closed client it is cancelled already.
   *
   * @param name for the log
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
    if (state == State.CLOSED) { // Whether the drain has seen it or not.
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

  /** Whether any work still relies on its hold. */
  public boolean isAtWork() {
    return all().stream().anyMatch(ScopedCall::isAtWork);
  }

  /** Whether the caller is the work of a call, and so would wait for itself. */
  public boolean isCalledByWork() {
    return all().stream().anyMatch(ScopedCall::runsOnThisThread);
  }

  boolean isClosing() {
    return state != State.OPEN
        || clientContext.isClosed()
        || (parent != null && parent.isClosing());
  }

  // ---- Closing

  /** Cancels all calls, and succeeds when their work has ended or is overdue. On the scheduler. */
  public Future<Void> drain() {
    if (state == State.OPEN) {
      state = State.CLOSING;
      if (parent == null) {
        shutdown.begin(this);
      }
      boolean isJustCancelled = all().stream().anyMatch(call -> call.cancellation() == null);
      // The second pass takes the calls that began meanwhile. A steady load cannot prolong it.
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

  /** Cancels all calls, and does not wait: their holds are lost. On the scheduler. */
  public void abort() {
    refuseAndCancel();
    drained.tryComplete();
  }

  // ---- Undeploying

  /**
   * Begins a call that ends with the caller's verticle at the latest.
   *
   * @param ttlSeconds of its hold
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

  /** Vert.x drops the timers and sockets of the verticle, so its work may never end. */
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

  /** As if its process had crashed. Its lease has other holds, and lives on. */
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
