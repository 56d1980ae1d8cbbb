package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.scope.ClientRoutine;
import io.balsa.client.scope.ScopedCalls;
import io.vertx.core.Future;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handle for stopping the background work that {@link Election#whileLeading}, {@link
 * Partitions#whileOwning} or {@link Job#schedule} has started. The client runs that work
 * repeatedly, and keeps trying through outages, until the routine is closed. Closing the client
 * also closes the routine, and waits for a run in progress.
 *
 * <p>Each run has its own daemon thread, which is interrupted when the run is {@linkplain
 * Scope#isCancelled cancelled}. The runs of a routine never overlap, except those of different
 * partitions.
 *
 * <p>A routine starts at once, unless it belongs to a suspended {@link RoutineGroup}. In Spring
 * Boot, a routine that a {@code @Bean} method returns starts when the application context has
 * started, and keeps the JVM alive until it is closed.
 */
public class Routine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Routine.class);

  private final Loop loop;
  private final WorkThread thread;
  private final Function<WorkThread, ClientRoutine> start;
  private final Set<RoutineGroup> groups = new CopyOnWriteArraySet<>();
  private final Runnable closeHook = this::markClosed;
  private volatile boolean isClosed;
  private volatile Runnable freeName = () -> {};

  // These two fields are confined to the event loop. Suspending ends the client's routine, and
  // resuming starts a new one.
  private ClientRoutine running;
  private boolean isSuspending;

  /** Creates a routine. {@code start} is called on the event loop at each start or resumption. */
  Routine(Loop loop, ScopedCalls store, Function<WorkThread, ClientRoutine> start) {
    this(loop, store, start, owner -> () -> {});
  }

  /**
   * Creates a routine whose name must be unique, and stays reserved while it is suspended.
   *
   * @param claimName reserves the name for an {@link #owner} or throws, and returns the action that
   *     frees it
   */
  Routine(
      Loop loop,
      ScopedCalls store,
      Function<WorkThread, ClientRoutine> start,
      Function<RoutineGroup, Runnable> claimName) {
    MachineThreads.refuseCall();
    if (loop.isClosed() && !loop.isIdle()) {
      throw Call.unchecked(loop.closedError(), new Throwable());
    }
    this.loop = loop;
    this.thread = new WorkThread(loop);
    this.start = start;
    loop.routines().register(this, store);
    try {
      freeName = claimName.apply(owner());
    } catch (BalsaException taken) {
      markClosed();
      throw Call.unchecked(taken, new Throwable());
    }
    if (!loop.isIdle()) {
      loop.addCloseHook(closeHook);
    }
    requestStart();
  }

  /**
   * Returns the newest group that takes in a new routine and lets it run, or null. Each Spring
   * context has its own groups. A suspended group is no owner, because Spring delays the start of
   * each bean's routine with a separate one.
   */
  private RoutineGroup owner() {
    return groups.stream()
        .filter(group -> !group.isSuspended())
        .reduce((older, newer) -> newer)
        .orElse(null);
  }

  Loop loop() {
    return loop;
  }

  void join(RoutineGroup group) {
    groups.add(group);
    group.register(this);
    if (isClosed) {
      group.remove(this);
    }
  }

  void leave(RoutineGroup group) {
    groups.remove(group);
    requestStart();
  }

  /** Starts the routine soon, unless it is running, suspended or closed by then. */
  void requestStart() {
    if (!loop.isClosed()) {
      loop.run(this::startIfAllowed);
    }
  }

  private void startIfAllowed() {
    if (running != null || isClosed || groups.stream().anyMatch(RoutineGroup::isSuspended)) {
      return;
    }
    try {
      running = start.apply(thread);
      running.ended().onComplete(none -> loop.run(this::afterRounds));
    } catch (BalsaException e) {
      LOG.warn("routine not started reason=\"{}\"", e.getMessage());
      markClosed();
    }
  }

  private void afterRounds() {
    running = null;
    if (isSuspending) {
      isSuspending = false;
      startIfAllowed();
    } else {
      markClosed();
    }
  }

  /** Cancels the work, and completes when the work has ended or its time is up. */
  CompletableFuture<Void> suspend() {
    boolean isCalledByWork = thread.noteShutdown();
    Thread caller = Thread.currentThread();
    return loop.releaseAfterWork(
        () -> {
          if (running == null) {
            return Future.succeededFuture();
          }
          isSuspending = true;
          if (isCalledByWork) {
            return running.stopOtherWork(caller);
          }
          return running.stopWork();
        });
  }

  /**
   * Stops the routine, cancels a run in progress, and waits until the run has ended and its lock or
   * leadership is released. If the work itself calls this method, it does not wait. The run is
   * still cancelled and interrupted, but {@linkplain Job#schedule can succeed}. This method is
   * idempotent.
   *
   * @throws io.balsa.client.BalsaException of the kind {@code timeout} if the run has not ended 30
   *     s after it was first cancelled, or if a {@linkplain BalsaStore#announceStop shutdown} has
   *     used up its time. The run keeps its lock or leadership until it ends
   */
  @Override
  public void close() {
    EventLoops.refuseToBlock();
    CompletableFuture<Void> closed = stop();
    if (!thread.isCurrent()) {
      CloseDeadline.STANDARD.join(closed);
    }
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return CloseDeadline.STANDARD.stage(stop(), loop.threads());
  }

  private CompletableFuture<Void> stop() {
    thread.noteClose();
    markClosed();
    CompletableFuture<Void> closed =
        loop.releaseAfterWork(() -> running == null ? Future.succeededFuture() : running.close());
    if (thread.isCurrent()) {
      CloseDeadline.STANDARD.keepJvmAlive(closed);
    }
    return closed;
  }

  private void markClosed() {
    isClosed = true;
    loop.removeCloseHook(closeHook);
    freeName.run();
    loop.routines().remove(this);
    groups.forEach(group -> group.remove(this));
  }
}
