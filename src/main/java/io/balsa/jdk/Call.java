package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.recipe.CallSite;
import io.balsa.config.BadSettingException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** A call of the Vert.x client that is not sent yet, and the ways to send it and to wait for it. */
final class Call<T> {
  private static final String INTERRUPTED = "interrupted";
  private static final int CLIENT_CLOSED_REQUEST = 499;

  private final Loop loop;
  private final boolean isWrite;
  private final Function<Future<?>, Future<T>> work;
  private final Consumer<T> release;

  Call(Loop loop, boolean isWrite, Function<Future<?>, Future<T>> work, Consumer<T> release) {
    this.loop = loop;
    this.isWrite = isWrite;
    this.work = work;
    this.release = release;
  }

  /** Blocks; an interrupt is a {@link BalsaException}, and its status is kept. */
  T get() {
    EventLoops.refuseToBlock();
    if (Thread.currentThread().isInterrupted()) {
      throw unchecked(givenUp(false, INTERRUPTED, "the thread was interrupted"), new Throwable());
    }
    try {
      return await(send());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unchecked(givenUp(isWrite, INTERRUPTED, "the thread was interrupted"), e);
    }
  }

  T getInterruptibly() throws InterruptedException {
    EventLoops.refuseToBlock();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return await(send());
  }

  T getUninterruptibly() {
    EventLoops.refuseToBlock();
    return join(send());
  }

  /** A stage whose completion by the caller, as by a cancellation, abandons the call. */
  CompletionStage<T> stage() {
    if (MachineThreads.isCurrent()) {
      return CompletableFuture.failedFuture(MachineThreads.callRefused());
    }
    return send(loop.threads()::complete, EventLoops.isCurrent() ? null : new Throwable());
  }

  private T await(CompletableFuture<T> outcome) throws InterruptedException {
    try {
      return outcome.get();
    } catch (ExecutionException e) {
      throw unchecked(e.getCause(), new Throwable());
    } catch (InterruptedException e) {
      if (outcome.cancel(false)) {
        throw e;
      }
      Thread.currentThread().interrupt(); // The outcome came first.
      return join(outcome);
    }
  }

  /** Blocks, and keeps the interrupt status. */
  static <T> T join(CompletableFuture<T> outcome) {
    try {
      return outcome.join();
    } catch (CompletionException e) {
      throw unchecked(e.getCause(), new Throwable());
    }
  }

  /** Sends the call. The result is not for the application: it completes on the event loop. */
  CompletableFuture<T> send() {
    return send(Runnable::run, null);
  }

  /** Without a site, a failure stays as it is. */
  private CompletableFuture<T> send(Executor completer, Throwable site) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    Consumer<Throwable> fail =
        failure ->
            completer.execute(
                () ->
                    outcome.completeExceptionally(
                        site == null ? failure : unchecked(failure, site)));
    if (loop.isClosed()) {
      fail.accept(loop.closedError());
      return outcome;
    }
    Runnable onClose =
        () -> fail.accept(givenUp(isWrite, Loop.CLOSED, loop.closedError().getMessage()));
    loop.addCloseHook(onClose);
    Promise<Void> abandoned = Promise.promise();
    outcome.whenComplete((result, failure) -> abandoned.tryComplete());
    loop.run(
        () ->
            Future.succeededFuture()
                .compose(none -> work.apply(abandoned.future()))
                .onComplete(
                    answer -> {
                      loop.removeCloseHook(onClose);
                      if (answer.succeeded()) {
                        completer.execute(() -> succeed(outcome, answer.result()));
                      } else {
                        fail.accept(answer.cause());
                      }
                    }));
    return outcome;
  }

  private void succeed(CompletableFuture<T> outcome, T result) {
    if (!outcome.complete(result)) {
      release.accept(result);
    }
  }

  private static BalsaException givenUp(boolean mayApply, String kind, String reason) {
    return mayApply
        ? new OutcomeUnknownException(
            CLIENT_CLOSED_REQUEST, kind, reason + "; the write may still be applied")
        : new RefusedException(CLIENT_CLOSED_REQUEST, kind, reason);
  }

  /** A failure as the application gets it: unchecked, and with the stack trace of the site. */
  static RuntimeException unchecked(Throwable failure, Throwable site) {
    if (failure instanceof BalsaException known) {
      return CallSite.at(site, known);
    }
    String message = Objects.toString(failure.getMessage(), failure.toString());
    RuntimeException wrapper =
        failure instanceof BadSettingException || failure instanceof IllegalArgumentException
            ? new IllegalArgumentException(message, failure)
            : new IllegalStateException(message, failure);
    wrapper.setStackTrace(site.getStackTrace());
    return wrapper;
  }
}
