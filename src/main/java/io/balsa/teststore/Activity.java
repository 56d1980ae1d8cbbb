package io.balsa.teststore;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Knows what is going on in a test store: the tasks that have not ended, and a count of events. An
 * event is the beginning or end of a task, or a hand-over to another thread. Thread-safe.
 */
final class Activity {
  /** A request that the member will answer, or work in the application's code. */
  final class Task implements Scheduler.Pending {
    private final String name;
    private final Instance instance; // Null for a request, which ends whatever its sender does.
    private final BooleanSupplier mustEnd;
    private final Predicate<Thread> runsOn;
    private volatile boolean outlastsFaults;

    private Task(
        String name, Instance instance, BooleanSupplier mustEnd, Predicate<Thread> runsOn) {
      this.name = name;
      this.instance = instance;
      this.mustEnd = mustEnd;
      this.runsOn = runsOn;
    }

    /** Keeps the task awaited although its instance is paused or has crashed. */
    void outlastFaults() {
      outlastsFaults = true;
    }

    boolean isWork() {
      return instance != null;
    }

    boolean isAwaited() {
      return (instance == null || instance.isRunning() || outlastsFaults) && mustEnd.getAsBoolean();
    }

    @Override
    public void cancel() {
      tasks.remove(this);
      post(() -> List.copyOf(waits).forEach(IdleWait::taskEnded));
    }

    @Override
    public String toString() {
      return instance == null ? name : name + " in " + instance;
    }
  }

  private final Context context;
  private final AtomicLong events = new AtomicLong();
  private final Set<Task> tasks = ConcurrentHashMap.newKeySet();
  private final Set<IdleWait> waits = new CopyOnWriteArraySet<>();

  Activity(Context context) {
    this.context = context;
  }

  /** Returns the context to which the store's state is confined. */
  Context context() {
    return context;
  }

  long events() {
    return events.get();
  }

  /** Counts an event. Count a hand-over after it is queued, or a look could miss both. */
  void count() {
    events.incrementAndGet();
  }

  /** Queues an action on the store's context. */
  void post(Runnable action) {
    post(context, action);
  }

  void post(Context target, Runnable action) {
    try {
      target.runOnContext(_ -> action.run());
    } catch (RejectedExecutionException isClosed) {
      return; // Nobody on that context can wait for the action.
    }
    count();
  }

  /** Begins a step of the store itself, which is a task until its future completes. */
  <T> Future<T> track(String name, Supplier<Future<T>> step) {
    Task task = begin(name, null, () -> true, _ -> false);
    return Future.succeededFuture().compose(_ -> step.get()).andThen(_ -> task.cancel());
  }

  Task begin(String name, Instance instance, BooleanSupplier mustEnd, Predicate<Thread> runsOn) {
    Task task = new Task(name, instance, mustEnd, runsOn);
    tasks.add(task);
    count();
    return task;
  }

  List<Task> awaited() {
    return tasks.stream().filter(Task::isAwaited).toList();
  }

  List<Task> tasksOn(Thread thread) {
    return tasks.stream().filter(task -> task.runsOn.test(thread)).toList();
  }

  List<Task> tasksOf(Instance instance) {
    return tasks.stream().filter(task -> instance.equals(task.instance)).toList();
  }

  Set<IdleWait> waits() {
    return waits;
  }
}
