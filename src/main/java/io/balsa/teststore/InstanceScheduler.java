package io.balsa.teststore;

import io.balsa.client.core.Scheduler;
import io.balsa.client.core.TestHooks;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs an instance's actions on a real scheduler, counts them as events, and gives its timers the
 * clock that suits their purpose.
 *
 * @param timers the timers that stand in for real time; null for real time
 */
record InstanceScheduler(Instance instance, Scheduler real, Timers timers) implements Scheduler {
  @Override
  public Scheduler forCalendar() {
    return new InstanceScheduler(instance, real, instance.calendar());
  }

  @Override
  public Scheduler forRenewals() {
    return new InstanceScheduler(instance, real, instance.renewals());
  }

  @Override
  public Scheduler forSteps() {
    return new InstanceScheduler(instance, real, instance.steps());
  }

  @Override
  public TestHooks hooks() {
    return instance;
  }

  private boolean isInRealTime() {
    return timers == null || timers.equals(instance.steps());
  }

  @Override
  public long nanos() {
    return isInRealTime() ? real.nanos() : timers.clock().nanos();
  }

  @Override
  public long wallMillis() {
    return instance.calendar().clock().millis();
  }

  @Override
  public Pending after(long millis, Runnable action) {
    if (!isInRealTime() && millis <= 0) {
      return forSteps().after(millis, action);
    }
    AtomicBoolean isOver = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!isOver.getAndSet(true)) {
            instance.activity().count();
            action.run();
          }
        };
    // A step has both timers: it is due at once for an IdleWait, and otherwise in real time.
    Pending manual =
        timers == null
            ? Pending.NONE
            : timers.after(isInRealTime() ? 0 : millis, () -> laterIfOpen(once));
    Runnable inRealTime =
        () -> {
          manual.cancel();
          once.run();
        };
    Pending timer = isInRealTime() ? real.after(millis, inRealTime) : Pending.NONE;
    return () -> {
      isOver.set(true);
      manual.cancel();
      timer.cancel();
    };
  }

  private void laterIfOpen(Runnable action) {
    try {
      later(action);
    } catch (RejectedExecutionException isClosed) {
      // A real timer would have ended with the caller's Vert.x too.
    }
  }

  @Override
  public void later(Runnable action) {
    real.later(action);
    instance.activity().count();
  }

  @Override
  public Scheduler ofCaller() {
    instance.noteUse(Vertx.currentContext());
    return new InstanceScheduler(instance, real.ofCaller(), null);
  }

  @Override
  public Future<String> processName() {
    return Future.succeededFuture(instance.name());
  }

  // ---- The rest is the real scheduler's.

  @Override
  public RandomGenerator random() {
    return real.random();
  }

  @Override
  public boolean isCurrent() {
    return real.isCurrent();
  }

  @Override
  public <T> Future<T> forApplication(Future<T> outcome) {
    return real.forApplication(outcome);
  }

  @Override
  public void runAsApplication(Runnable action) {
    real.runAsApplication(action);
  }

  @Override
  public <T> void dispatch(T item, Handler<T> handler) {
    real.dispatch(item, handler);
  }

  @Override
  public Future<?> blockingStepsEnded() {
    return real.blockingStepsEnded();
  }

  @Override
  public Pending inspectRegularly(Runnable check) {
    return real.inspectRegularly(check);
  }

  @Override
  public boolean belongsToVerticle() {
    return real.belongsToVerticle();
  }

  @Override
  public boolean hasEnded() {
    return real.hasEnded();
  }

  @Override
  public Pending onEnd(Supplier<Future<?>> action) {
    return real.onEnd(action);
  }
}
