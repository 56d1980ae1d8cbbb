package io.balsa.sim;

import io.balsa.engine.disk.RejoinLimiter;
import io.balsa.engine.life.Host;
import io.balsa.engine.life.LifeCycle;
import io.balsa.engine.life.Run;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Simulates an application with a managed member from start to exit, as the {@link Host} of the
 * production {@link LifeCycle}. The member can restart within the application, and each start is a
 * {@link ManagedProcess}.
 */
final class ManagedInstance implements Host {
  final LifeCycle cycle;
  final RejoinLimiter rejoinLimiter;

  private final SimHost host;
  private ManagedProcess current; // Between two runs, the next one.
  private Runnable exit; // Null until it begins to stop.
  private String refusal; // Null unless it has ended by itself.

  /**
   * Becomes the host's process. The first run holds its port for {@code openNanos} before it
   * responds.
   */
  ManagedInstance(SimHost host, long openNanos) {
    this.host = host;
    this.cycle = new LifeCycle(this, host.managed.orElseThrow());
    this.rejoinLimiter = new RejoinLimiter(() -> Instant.ofEpochMilli(host.world.wallMillis()));
    this.current = new ManagedProcess(host, this, null, openNanos);
    host.process = current;
  }

  boolean isStopping() {
    return exit != null;
  }

  /** Stops as an application does, whose clients need no time to drain. */
  void shutDown(Runnable exited) {
    exit = exited;
    later(cycle::announceStop);
  }

  /** Called when the current run has released all its resources. */
  void released() {
    if (host.managed.isEmpty()) { // Its settings are those of its next start.
      host.ended(null);
    } else {
      current = new ManagedProcess(host, this, current, host.world.millis(100));
      host.goOnWith(current);
    }
  }

  /** Schedules an action that runs even if the member has restarted by then. */
  void later(Runnable action) {
    after(0, action);
  }

  @Override
  public long nanos() {
    return host.world.timeline.now();
  }

  @Override
  public Runnable after(long millis, Runnable action) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    host.world.timeline.after(millis * Timeline.MILLIS, () -> whenAwake(isCancelled, action));
    return () -> isCancelled.set(true);
  }

  private void whenAwake(AtomicBoolean isCancelled, Runnable action) {
    if (!current.isAlive() || isCancelled.get()) {
      return;
    }
    if (current.isPaused()) {
      host.world.timeline.after(10 * Timeline.MILLIS, () -> whenAwake(isCancelled, action));
    } else {
      action.run();
    }
  }

  @Override
  public Run newRun() {
    return current;
  }

  @Override
  public void queueCalls(String reason) {
    current.waitingFor = reason;
  }

  // Simulated clients call a running engine directly, and see its end for themselves.

  @Override
  public void serveCalls() {}

  @Override
  public void failOpenCalls(String reason) {}

  @Override
  public void refuseCalls() {}

  @Override
  public void started() {}

  @Override
  public void handedOver(boolean isOverdue) {
    if (isOverdue) {
      host.world.count("stopped without dismissal");
    }
    later(
        () -> {
          cycle.beginStop();
          cycle.stop();
        });
  }

  @Override
  public void restarts(String reason) {
    host.world.note(host.name + " restarts: " + reason);
  }

  @Override
  public void restartsAfterError(long millis, Throwable error) {
    host.world.count("restarted after an error");
  }

  @Override
  public void removed() {
    refusal = "removed";
  }

  @Override
  public void failed(Throwable cause) {
    refusal = cause.getMessage();
  }

  @Override
  public void ended() {
    later(exit == null || refusal != null ? () -> host.ended(refusal) : exit);
  }
}
