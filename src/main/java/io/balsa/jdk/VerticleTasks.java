package io.balsa.jdk;

import io.balsa.client.scope.Acquisition;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Knows which virtual-thread verticles hold or want locks and permits.
 *
 * <p>Such a verticle runs one task at a time, and switches only at an {@code await}. A blocking
 * wait for a lock therefore keeps its other tasks from releasing theirs. That is a deadlock if the
 * wait is for one of those locks, or for an instance that is in the opposite situation. Most such
 * waits are harmless, so they are not refused, but get a limit. They do not yield, because other
 * tasks would then change the verticle's state in the middle of a call that does not look like an
 * {@code await}. This class is thread-safe.
 */
final class VerticleTasks {
  // The number of open requests, by the executor of their verticle.
  private static final Map<Object, Integer> REQUESTS = new ConcurrentHashMap<>();

  private VerticleTasks() {}

  /**
   * Notes that the current task, if it is a verticle's, has requested a lock.
   *
   * @param granted returns the acquisition, or null before the grant
   */
  static void noteRequest(CompletableFuture<?> outcome, Supplier<Acquisition> granted) {
    Object verticle = currentVerticle();
    if (verticle == null) {
      return;
    }
    REQUESTS.merge(verticle, 1, Integer::sum);
    var _ =
        outcome.whenComplete(
            (_, _) -> {
              Acquisition held = granted.get();
              if (held == null) {
                forget(verticle);
              } else {
                held.ended().onComplete((_, _) -> forget(verticle));
              }
            });
  }

  private static void forget(Object verticle) {
    REQUESTS.computeIfPresent(verticle, (_, open) -> open == 1 ? null : open - 1);
  }

  /**
   * Returns a test, for any thread, of whether the current verticle has an open request beside the
   * one that its task waits for. That may be the task's own: Vert.x runs several tasks on one
   * thread, so they cannot be told apart. Outside a verticle, the test is always false.
   */
  static BooleanSupplier otherRequestsCheck() {
    Object verticle = currentVerticle();
    return () -> verticle != null && REQUESTS.getOrDefault(verticle, 0) > 1;
  }

  /** Returns the executor of the verticle whose task this thread runs, or null. */
  private static Object currentVerticle() {
    return Thread.currentThread().isVirtual()
        ? ApplicationVertx.FOUND.map(ApplicationVertx::currentExecutor).orElse(null)
        : null;
  }

  /** Calls the application's Vert.x, which may be absent, or another copy than Balsa's. */
  private record ApplicationVertx(Method current, Method inThread, Method executor) {
    static final Optional<ApplicationVertx> FOUND = find("internal").or(() -> find("impl"));

    /** The name is assembled, so that the build of {@code balsa-shaded} does not relocate it. */
    private static Optional<ApplicationVertx> find(String subpackage) {
      try {
        Class<?> type =
            Class.forName(String.join(".", "io", "vertx", "core", subpackage, "ContextInternal"));
        var methods =
            List.of(
                type.getMethod("current"), type.getMethod("inThread"), type.getMethod("executor"));
        return methods.stream().allMatch(Method::trySetAccessible)
            ? Optional.of(new ApplicationVertx(methods.get(0), methods.get(1), methods.get(2)))
            : Optional.empty();
      } catch (ReflectiveOperationException absent) {
        return Optional.empty();
      }
    }

    /** Code in {@code executeBlocking} has the verticle's context, but runs beside its tasks. */
    Object currentExecutor() {
      try {
        Object context = current.invoke(null);
        return context != null && (Boolean) inThread.invoke(context)
            ? executor.invoke(context)
            : null;
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("cannot ask Vert.x for the current verticle", e);
      }
    }
  }
}
