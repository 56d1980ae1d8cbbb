package io.balsa.jdk;

import io.balsa.client.scope.Acquisition;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the tasks of a virtual-thread verticle from deadlocking on locks and permits.
 *
 * <p>Such a verticle runs one task at a time, and switches only at an {@code await}. A blocking
 * wait for a lock would keep a task that awaits under a lock from ever releasing it. That holds for
 * different locks too, because another instance may be in the opposite situation. The wait is
 * therefore refused. It does not yield, because other tasks would then change the verticle's state
 * in the middle of a call that does not look like an {@code await}.
 *
 * <p>Only the locks of blocking calls count. An asynchronous request outlives its task, and may not
 * need the verticle at all. This class is thread-safe.
 */
final class VerticleTasks {
  // The open holds, by the executor of their verticle. Guarded by itself.
  private static final Map<Object, Set<TaskHold>> HOLDS = new HashMap<>();

  private VerticleTasks() {}

  /** Notes that the current task, if it is a verticle's, has taken a lock with a blocking call. */
  static void noteHold(Acquisition held) {
    Object verticle = currentVerticle();
    if (verticle == null) {
      return;
    }
    TaskHold hold = new TaskHold(Thread.currentThread(), held);
    synchronized (HOLDS) {
      HOLDS.computeIfAbsent(verticle, _ -> new HashSet<>()).add(hold);
    }
    held.ended().onComplete((_, _) -> forget(verticle, hold));
  }

  private static void forget(Object verticle, TaskHold hold) {
    synchronized (HOLDS) {
      Set<TaskHold> open = HOLDS.get(verticle);
      open.remove(hold);
      if (open.isEmpty()) {
        HOLDS.remove(verticle);
      }
    }
  }

  /** Throws if another task of the current verticle awaits while it holds a lock. */
  static void refuseToWait() {
    Object verticle = currentVerticle();
    if (verticle == null) {
      return;
    }
    synchronized (HOLDS) {
      if (HOLDS.getOrDefault(verticle, Set.of()).stream().anyMatch(TaskHold::isOfAwaitingTask)) {
        throw new IllegalStateException(
            "a blocking wait for a lock could deadlock this virtual-thread verticle, because another"
                + " of its tasks awaits under a lock: take all of the verticle's locks with withLock"
                + " of the Vert.x API");
      }
    }
  }

  /** Returns the executor of the verticle whose task this thread runs, or null. */
  private static Object currentVerticle() {
    return Thread.currentThread().isVirtual()
        ? ApplicationVertx.FOUND.map(ApplicationVertx::currentExecutor).orElse(null)
        : null;
  }

  private record TaskHold(Thread task, Acquisition held) {
    /** While the verticle runs the current thread, its other live threads are in an await. */
    boolean isOfAwaitingTask() {
      return !task.equals(Thread.currentThread()) && task.isAlive() && held.state().reliesOnLease();
    }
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
