package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import java.lang.ref.Reference;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lifetime of a lease, lock or leadership: it ends by a release or by a loss. */
final class Tenure {
  private static final Logger LOG = LoggerFactory.getLogger(Tenure.class);

  // A release may be the first to notice these.
  private static final Set<String> LOSSES = Set.of(ErrorKinds.LEASE_LOST, ErrorKinds.LOCK_LOST);
  private static final long GUARD_MILLIS = 1_000;

  private final Loop loop;
  private final Supplier<Future<Void>> revoke;
  private final CompletableFuture<BalsaException> lost = new CompletableFuture<>();
  private final Runnable closeHook = () -> end(null);
  private volatile boolean isReleased;
  private volatile Owner owner; // Null unless it belongs to a thread.
  private Scheduler.Pending guard = Scheduler.Pending.NONE; // On the loop.

  private record Owner(Thread thread, Runnable forget) {}

  /** Must be called on the loop. */
  Tenure(Loop loop, Future<Void> ended, Supplier<Future<Void>> revoke) {
    this.loop = loop;
    this.revoke = revoke;
    loop.addCloseHook(closeHook);
    ended.onComplete(how -> end(how.cause()));
  }

  /** An end without a failure and without a release means that the client was closed. */
  private void end(Throwable failure) {
    loop.removeCloseHook(closeHook);
    guard.cancel();
    BalsaException cause = failure instanceof BalsaException known ? known : loop.closedError();
    if (!isReleased || LOSSES.contains(cause.kind())) {
      lost.complete(cause);
    }
  }

  /** From now on it is released if this thread ends. */
  void bindTo(Thread thread, Runnable forget) {
    owner = new Owner(thread, forget);
  }

  /** Looks for a hold that nobody can release any more. On the loop. */
  void guard(Reference<Hold> hold, String name, Throwable site) {
    if (isActive()) {
      guard = loop.scheduler().after(GUARD_MILLIS, () -> inspect(hold, name, site));
    }
  }

  private void inspect(Reference<Hold> hold, String name, Throwable site) {
    Owner bound = owner;
    if (bound != null && !bound.thread().isAlive()) {
      bound.forget().run();
      if (isActive()) {
        LOG.warn("releasing a lock whose thread has ended name={}", name, site);
        requestRelease();
      }
    } else if (!hold.refersTo(null)) {
      guard(hold, name, site);
    } else { // By then it is released if it was unclaimed.
      guard = loop.scheduler().after(GUARD_MILLIS, () -> warnOfUnreachable(name, site));
    }
  }

  /** Its code may still be at work, or lead for as long as it runs. */
  private void warnOfUnreachable(String name, Throwable site) {
    if (isActive()) {
      LOG.warn("hold is unreachable, and is kept until the client is closed name={}", name, site);
    }
  }

  boolean isActive() {
    return !isReleased && loss().isEmpty();
  }

  /** Why it was lost before its release, if it was. */
  Optional<BalsaException> loss() {
    BalsaException cause = lost.getNow(null);
    return Optional.ofNullable(
        cause == null && !isReleased && loop.isClosed() ? loop.closedError() : cause);
  }

  CompletionStage<BalsaException> lost() {
    return loop.threads().stage(lost);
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

  private CompletableFuture<Void> requestRelease() {
    loss().ifPresent(lost::complete);
    isReleased = true;
    return loop.release(revoke);
  }
}
