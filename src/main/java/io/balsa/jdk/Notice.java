package io.balsa.jdk;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tells any number of callers of an event that may be far off, such as the loss of a lock.
 *
 * <p>Each caller gets a stage with a future of its own, so no caller can complete the stage for the
 * others, or delay them with a blocking callback. The notice refers to that future only once the
 * caller has added a callback or called {@code toCompletableFuture()}. This class is thread-safe.
 */
final class Notice<T> {
  private static final int SWEEP_SIZE_MIN = 16;

  private final CompletableFuture<T> outcome;
  private final CallbackThreads threads;
  // This object guards the next three fields.
  private List<CompletableFuture<T>> waiting = new ArrayList<>();
  private int sweepSize = SWEEP_SIZE_MIN;
  private Throwable site; // Only the first caller's stack trace, to save memory.

  Notice(CompletableFuture<T> outcome, CallbackThreads threads) {
    this.outcome = outcome;
    this.threads = threads;
  }

  /** Returns a new stage for one caller. */
  @SuppressWarnings("unchecked") // The proxy forwards to a CompletableFuture<T>.
  CompletionStage<T> stage() {
    return (CompletionStage<T>)
        Proxy.newProxyInstance(
            Notice.class.getClassLoader(), new Class<?>[] {CompletionStage.class}, new Stage());
  }

  /**
   * Forwards the methods of {@link CompletionStage} to the caller's future. A subclass of {@link
   * CompletableFuture} would be unsafe: it cannot detect that {@code anyOf} depends on it, so that
   * caller would never learn of a lost lock.
   */
  private final class Stage implements InvocationHandler {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private boolean isSubscribed; // Guarded by this.

    @Override
    @SuppressWarnings("ReferenceEquality") // A stage equals only itself.
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getName().equals("equals")) {
        return proxy == arguments[0];
      }
      Object result;
      try {
        result = method.invoke(future, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
      // After the callback was added, so that it runs on Balsa's thread also if the event is past.
      if (result instanceof CompletionStage && isFirstUse()) {
        subscribe(future);
      }
      return result;
    }

    private synchronized boolean isFirstUse() {
      boolean isFirst = !isSubscribed;
      isSubscribed = true;
      return isFirst;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callers' futures get the outcome.
  private void subscribe(CompletableFuture<T> future) {
    boolean isFirst;
    boolean isPast;
    synchronized (this) {
      isFirst = site == null;
      if (isFirst) {
        site = new Throwable();
      }
      isPast = outcome.isDone();
      if (!isPast) {
        sweep();
        waiting.add(future);
      }
    }
    if (isFirst) {
      outcome.whenComplete((result, failure) -> announce());
    }
    if (isPast) {
      completeAside(future);
    }
  }

  /** Drops the futures that their callers have cancelled or timed out. */
  private void sweep() {
    if (waiting.size() >= sweepSize) {
      waiting.removeIf(CompletableFuture::isDone);
      sweepSize = Math.max(SWEEP_SIZE_MIN, 2 * waiting.size());
    }
  }

  private void announce() {
    List<CompletableFuture<T>> futures;
    synchronized (this) {
      futures = waiting;
      waiting = List.of();
    }
    List<CompletableFuture<T>> withoutCallbacks = new ArrayList<>();
    for (CompletableFuture<T> future : futures) {
      if (future.getNumberOfDependents() > 0) {
        threads.announce(() -> complete(future));
      } else {
        withoutCallbacks.add(future);
      }
    }
    // A caller may add a callback at any moment, so even these futures leave the event loop.
    withoutCallbacks.forEach(future -> threads.complete(() -> completeAside(future)));
  }

  /** Completes a future at once if it has no callbacks, and otherwise on a thread of its own. */
  private void completeAside(CompletableFuture<T> future) {
    if (future.getNumberOfDependents() == 0) {
      complete(future);
    } else {
      threads.announce(() -> complete(future));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The caller's future gets the outcome.
  private void complete(CompletableFuture<T> future) {
    Throwable asked;
    synchronized (this) {
      asked = site;
    }
    outcome.whenComplete(
        (result, failure) -> CallbackThreads.settle(future, result, failure, asked));
  }
}
