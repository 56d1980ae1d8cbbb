package io.balsa.sim;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Simulates a Vert.x verticle in a client's process. The client attributes calls from the
 * verticle's code to it, so tests can check what happens when it is undeployed.
 */
public final class SimVerticle implements Scheduler {
  private final ClientScheduler process;
  private final Set<Supplier<Future<?>>> hooks = new LinkedHashSet<>();
  private boolean hasEnded;
  private Future<?> blockingStep = Future.succeededFuture();

  SimVerticle(ClientScheduler process) {
    this.process = process;
  }

  /** Calls the application's code now. */
  public <T> T call(Supplier<T> code) {
    return process.within(this, code);
  }

  /** Runs the close hooks, and completes when all of them have completed, as in Vert.x. */
  public Future<Void> undeploy() {
    hasEnded = true;
    List<Future<?>> ending = new ArrayList<>(List.of(Future.succeededFuture()));
    List.copyOf(hooks).forEach(hook -> ending.add(call(hook)));
    hooks.clear();
    return Future.join(ending).mapEmpty();
  }

  private Runnable inside(Runnable action) {
    return () ->
        call(
            () -> {
              action.run();
              return null;
            });
  }

  @Override
  public long nanos() {
    return process.nanos();
  }

  @Override
  public long wallMillis() {
    return process.wallMillis();
  }

  @Override
  public RandomGenerator random() {
    return process.random();
  }

  @Override
  public boolean isCurrent() {
    return equals(process.ofCaller());
  }

  @Override
  public void later(Runnable action) {
    process.later(inside(action));
  }

  @Override
  public Pending after(long millis, Runnable action) {
    return process.after(millis, inside(action));
  }

  @Override
  public Scheduler ofCaller() {
    return process.ofCaller();
  }

  @Override
  public <T> void dispatch(T item, Handler<T> handler) {
    inside(() -> handler.handle(item)).run();
  }

  @Override
  public boolean belongsToVerticle() {
    return true;
  }

  /** Pretends that an {@code executeBlocking} step runs until the future completes. */
  public void blockUntil(Future<?> stepEnded) {
    blockingStep = stepEnded;
  }

  @Override
  public Future<?> blockingStepsEnded() {
    return blockingStep;
  }

  @Override
  public boolean hasEnded() {
    return hasEnded;
  }

  @Override
  public Pending onEnd(Supplier<Future<?>> action) {
    if (hasEnded) {
      var _ = action.get();
    } else {
      hooks.add(action);
    }
    return () -> hooks.remove(action);
  }
}
