package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.Expiring;
import io.balsa.client.scope.BareLock;
import io.balsa.client.scope.ScopedCall;
import io.balsa.watchdog.Watchdog;
import io.vertx.core.Future;
import java.lang.ref.Reference;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifetime of a lease, lock or leadership: it ends by a release or by a loss. An expiry is read
 * from the clock, because the event loop may be stalled or dead.
 */
final class Tenure implements Loop.Timed {
  private static final Logger LOG = LoggerFactory.getLogger(Tenure.class);

  // A release may be the first to notice these.
  private static final Set<String> LOSSES = Set.of(ErrorKinds.LEASE_LOST, ErrorKinds.LOCK_LOST);

  private final Loop loop;
  private final Supplier<Future<Void>> revoke;
  private final CompletableFuture<BalsaException> lost = new CompletableFuture<>();
  private final CompletableFuture<BalsaException> cancelled = new CompletableFuture<>();
  private final Expiring lease;
  private final ScopedCall call; // Null for a lease.
  private Notice<BalsaException> notice; // Null until the holder asks. Guarded by this.
  private volatile boolean isListening; // The holder waits for a loss.
  private volatile boolean isTold; // The holder has found it cancelled.
  private volatile boolean isReleased;
  private volatile Owner owner; // Null unless it belongs to a thread.
  private volatile Guard guard; // Null unless a warning may be due.

  private record Owner(Thread thread, Runnable forget) {}

  private record Guard(Reference<Hold> hold, String name, Throwable site) {}

  /** Creates the tenure of a lease. Must be called on the loop. */
  Tenure(Loop loop, Expiring lease, Future<Void> ended, Supplier<Future<Void>> revoke) {
    this(loop, lease, ended, revoke, null);
  }

  /** Creates the tenure of a lock, permit or leadership. Must be called on the loop. */
  Tenure(Loop loop, BareLock lock) {
    this(loop, lock, lock.releasedOrLost(), lock::unlock, lock.call());
    call.cancelled().onSuccess(this::cancel);
  }

  private Tenure(
      Loop loop,
      Expiring lease,
      Future<Void> ended,
      Supplier<Future<Void>> revoke,
      ScopedCall call) {
    this.loop = loop;
    this.call = call;
    this.lease = lease;
    this.revoke = revoke;
    loop.addCloseHook(this);
    ended.onComplete(how -> end(how.cause()));
  }

  /** An end without a failure and without a release means that the client was closed. */
  private void end(Throwable failure) {
    if (failure instanceof BalsaException known) {
      if (!isReleased || LOSSES.contains(known.kind())) {
        lost.complete(known);
      }
    } else if (!isReleased) {
      lost.complete(loop.closedError());
    }
    loop.removeCloseHook(this);
  }

  @Override
  public void run() {
    end(null);
  }

  @Override
  public long check() {
    if (!isActive()) {
      return Watchdog.ROUND_NANOS;
    }
    Guard guarded = guard;
    if (guarded != null) {
      inspect(guarded);
    }
    return TimeUnit.MILLISECONDS.toNanos(lease.remainingMillis());
  }

  /**
   * From now on only this thread can release it.
   *
   * @param forget runs if the thread ends first
   */
  void bindTo(Thread thread, Runnable forget) {
    owner = new Owner(thread, forget);
    call.setHolder(thread);
  }

  /** From now on any thread can release it. */
  void unbind() {
    owner = null;
    call.setHolder(null);
  }

  /**
   * Warns once if nobody can release the hold any more. It stays held: its code may still be at
   * work, or lead for as long as the process runs.
   */
  void guard(Reference<Hold> hold, String name, Throwable site) {
    guard = new Guard(hold, name, site);
  }

  private void inspect(Guard guarded) {
    Owner bound = owner;
    if (bound != null && !bound.thread().isAlive()) {
      bound.forget().run();
      warn("lock's thread has ended", guarded);
    } else if (guarded.hold().refersTo(null)) {
      warn("hold is unreachable", guarded);
    }
  }

  /** A logger may block, which the watchdog must not. */
  private void warn(String finding, Guard guarded) {
    guard = null;
    loop.run(
        () -> {
          if (isActive()) {
            LOG.warn(
                "{}, and it stays held until the client is closed name={}",
                finding,
                guarded.name(),
                guarded.site());
          }
        });
  }

  boolean isActive() {
    return !isReleased && loss().isEmpty();
  }

  /** As the holder sees it: cancelled work must stop, although it keeps its hold until then. */
  boolean isHeld() {
    if (cancelled.isDone()) {
      isTold = true;
      return false;
    }
    return isActive();
  }

  /** Asks the work under it to stop. */
  void cancel(BalsaException why) {
    if (!isReleased) {
      cancelled.complete(loop.isClosed() ? loop.closedError() : why); // The loop knows the cause.
    }
  }

  /** The cancellation, if the holder has learnt of it, and so may have stopped early. */
  Optional<BalsaException> knownCancellation() {
    return Optional.ofNullable(isTold || isListening ? cancelled.getNow(null) : null);
  }

  /** Why it was lost before its release, if it was. */
  Optional<BalsaException> loss() {
    if (!isReleased
        && !loop.isClosed()
        && !lost.isDone()
        && lease.remainingMillis() <= 0
        && lost.complete(lease.expiry())) {
      loop.run(revoke::get); // A renewal may have arrived at this moment, and nobody else would.
    }
    BalsaException cause = lost.getNow(null);
    boolean isClosed = loop.isClosed() || (call != null && call.isClosedByHolder());
    return Optional.ofNullable(
        cause == null && !isReleased && isClosed ? loop.closedError() : cause);
  }

  synchronized CompletionStage<BalsaException> lost() {
    isListening = true;
    if (notice == null) {
      notice = new Notice<>(lost.applyToEither(cancelled, Function.identity()), loop.threads());
    }
    return notice.stage();
  }

  void release() {
    EventLoops.refuseToBlock();
    Call.join(requestRelease());
  }

  CompletionStage<Void> releaseAsync() {
    if (MachineThreads.isCurrent()) {
      return CompletableFuture.failedFuture(MachineThreads.callRefused());
    }
    return loop.threads().stage(requestRelease());
  }

  /** Ends it without a release. The action runs on the loop, before the caller's next call. */
  void detach(Runnable action) {
    loss().ifPresent(lost::complete);
    isReleased = true;
    loop.run(action);
  }

  /** Starts the release. The result is not for the application. */
  CompletableFuture<Void> requestRelease() {
    loss().ifPresent(lost::complete);
    isReleased = true;
    return loop.release(revoke);
  }
}
