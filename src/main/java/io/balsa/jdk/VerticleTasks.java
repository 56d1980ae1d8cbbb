package io.balsa.jdk;

import io.balsa.client.scope.Acquisition;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
  // The open requests, by the executor of their verticle. Guarded by itself.
  private static final Map<Object, Set<Request>> REQUESTS = new HashMap<>();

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
    Request request = new Request();
    synchronized (REQUESTS) {
      REQUESTS.computeIfAbsent(verticle, _ -> new HashSet<>()).add(request);
    }
    var _ =
        outcome.whenComplete(
            (_, _) -> {
              Acquisition held = granted.get();
              if (held == null) {
                forget(verticle, request);
              } else {
                held.ended().onComplete((_, _) -> forget(verticle, request));
              }
            });
  }

  private static void forget(Object verticle, Request request) {
    synchronized (REQUESTS) {
      Set<Request> open = REQUESTS.get(verticle);
      open.remove(request);
      if (open.isEmpty()) {
        REQUESTS.remove(verticle);
      }
    }
  }

  /**
   * Returns a test, for any thread, of whether the current task's verticle has an open request from
   * another thread. Outside a verticle, the test is always false.
   */
  static BooleanSupplier othersNeedVerticle() {
    Object verticle = currentVerticle();
    Thread task = Thread.currentThread();
    return () -> {
      synchronized (REQUESTS) {
        return REQUESTS.getOrDefault(verticle, Set.of()).stream()
            .anyMatch(request -> !request.task.equals(task));
      }
    };
  }

  /** Returns the executor of the verticle whose task this thread runs, or null. */
  private static Object currentVerticle() {
    return Thread.currentThread().isVirtual()
        ? ApplicationVertx.FOUND.map(ApplicationVertx::currentExecutor).orElse(null)
        : null;
  }

  /** Each request is distinct, also from the other requests of its task. */
  private static final class Request {
    private final Thread task = Thread.currentThread();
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
