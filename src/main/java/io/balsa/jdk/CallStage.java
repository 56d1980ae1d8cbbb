package io.balsa.jdk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The stage of a call. It knows whether the application has given up all that depends on it: the
 * JDK skips the function of a dependent stage that has timed out, and tells nobody.
 */
final class CallStage<T> extends CompletableFuture<T> {
  private final List<CompletableFuture<?>> dependents = new ArrayList<>(1); // Guarded by itself.

  /** Runs an action when it completes, as a dependent that does not count. */
  @SuppressWarnings("FutureReturnValueIgnored") // The caller has this stage for the outcome.
  void onCompletion(Runnable action) {
    whenComplete((result, failure) -> action.run());
    synchronized (dependents) {
      dependents.clear();
    }
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    CompletableFuture<U> dependent = new CompletableFuture<>();
    synchronized (dependents) {
      if (!isDone()) {
        dependents.add(dependent);
      }
    }
    return dependent;
  }

  /** Whether it has dependent stages, and all of them have completed without it. */
  boolean isSkipped() {
    synchronized (dependents) {
      return !dependents.isEmpty() && dependents.stream().allMatch(CompletableFuture::isDone);
    }
  }
}
