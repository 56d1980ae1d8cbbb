package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The lifetime of a lease, lock or leadership: it ends by a release or by a loss. */
final class Tenure {
  // A release that follows a long pause may be the first to notice this.
  private static final String EXPIRED = "lease-lost";

  private final Loop loop;
  private final Supplier<Future<Void>> revoke;
  private final CompletableFuture<BalsaException> lost = new CompletableFuture<>();
  private final Runnable closeHook = () -> end(null);
  private volatile boolean isReleased;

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
    BalsaException cause = failure instanceof BalsaException known ? known : loop.closedError();
    if (!isReleased || cause.kind().equals(EXPIRED)) {
      lost.complete(cause);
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
