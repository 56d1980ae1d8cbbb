package io.balsa.watchdog;

import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.ExecutorServiceFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Creates, monitors and closes a Vert.x instance that only Balsa uses, and provides one context on
 * it.
 *
 * <p>It notifies its owner if an {@link Error} kills a task or an event loop. It can still be
 * closed afterwards, when Vert.x's own shutdown might never complete. This class is thread-safe.
 */
public final class OwnVertx {
  private static final long PULSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  // These three shutdown timeouts apply only if a task may have been lost. The first is longer than
  // a member's own timeouts.
  private static final long LAST_WORK_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);
  private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final long DEAD_STOP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

  private static final String MARK = "balsa.own";

  private final List<ExecutorService> workers = new CopyOnWriteArrayList<>();
  private final Context context;
  private final EventExecutor[] loops;
  private final ErrorTrap trap;
  private final int shortages = HeapMonitor.poll();
  // Counts the probe tasks that the event loops have not run yet.
  private final AtomicInteger pulses = new AtomicInteger();
  // When the last probe tasks were submitted. Only the watchdog thread uses this field.
  private long pulseNanos = Watchdog.awakeNanos() - PULSE_NANOS;

  /**
   * Creates the instance, which the caller must {@link #close}. This constructor blocks, and must
   * be called on a new thread from {@code OwnThreads}.
   *
   * @param lost called on the {@link Watchdog} thread when a task or an event loop is lost, and
   *     called again if it throws
   */
  public OwnVertx(VertxOptions options, Handler<Throwable> lost) {
    // Otherwise Vert.x creates a cache directory and a shutdown hook.
    options.setFileSystemOptions(
        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false));
    Vertx vertx =
        VertxBootstrap.create()
            .options(options)
            .executorServiceFactory(this::newWorkers)
            .init()
            .vertx();
    vertx.sharedData().getLocalMap(MARK).put(MARK, true);
    context = vertx.getOrCreateContext();
    loops = ErrorTrap.loopsOf(vertx);
    trap = new ErrorTrap(vertx, lost);
    trap.openWithLoops();
    // An event loop inherits the thread-local values of the thread that gives it its first task.
    // That must not be a caller's thread. This loop then starts the other loops and the workers.
    run(() -> {});
  }

  /** Whether a Vert.x belongs to Balsa, and so runs no handler of the application. */
  public static boolean owns(Vertx vertx) {
    return vertx.sharedData().getLocalMap(MARK).containsKey(MARK);
  }

  private ExecutorService newWorkers(ThreadFactory threads, Integer least, Integer most) {
    ExecutorService created = ExecutorServiceFactory.INSTANCE.createExecutor(threads, least, most);
    workers.removeIf(ExecutorService::isShutdown);
    workers.add(created);
    return created;
  }

  public Context context() {
    return context;
  }

  /** Returns the error trap. It guards only the contexts that the owner registers with it. */
  public ErrorTrap trap() {
    return trap;
  }

  /** Runs an action on the context. Returns false if the event loop has ended. */
  public boolean run(Runnable action) {
    try {
      context.runOnContext(none -> action.run());
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Returns whether an event loop has been unresponsive for a second. Must be called repeatedly, on
   * the watchdog thread.
   */
  public boolean isStalled() {
    long age = Watchdog.awakeNanos() - pulseNanos;
    if (pulses.get() > 0) {
      return age > STALL_NANOS;
    }
    if (age >= PULSE_NANOS) {
      pulseNanos += age;
      for (EventExecutor loop : loops) {
        if (loop.isShuttingDown()) {
          return true;
        }
        loop.execute(pulses::decrementAndGet);
        pulses.incrementAndGet();
      }
    }
    return false;
  }

  /**
   * Runs a final task on the context, and then stops Vert.x. Call this only once.
   *
   * @return the task's outcome, or success if the task was lost or an {@code Error} was trapped
   */
  public Future<Void> close(Supplier<Future<Void>> last) {
    Closing closing = new Closing(last);
    Watchdog.add(closing);
    if (!run(closing::work) || trap.hasCaught()) {
      Watchdog.wake();
    }
    return closing.closed.future();
  }

  /**
   * Runs the shutdown steps in sequence. If a step seems to be lost, the watchdog starts the next
   * step.
   */
  private final class Closing implements Watchdog.Check {
    private final Supplier<Future<Void>> last;
    private final AtomicBoolean isWorking = new AtomicBoolean();
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final Promise<Void> closed = Promise.promise();
    private volatile long stepNanos = Watchdog.awakeNanos();
    private volatile boolean hasDeadLoop;

    Closing(Supplier<Future<Void>> last) {
      this.last = last;
    }

    void work() {
      if (isWorking.compareAndSet(false, true)) {
        Future.succeededFuture().compose(none -> last.get()).onComplete(this::stop);
      }
    }

    private void stop(AsyncResult<Void> outcome) {
      if (isStopping.compareAndSet(false, true)) {
        stepNanos = Watchdog.awakeNanos();
        hasDeadLoop = trap.hasDeadLoop();
        trap.close();
        Throwable failure = hasDeadLoop || trap.hasCaught() ? null : outcome.cause();
        context.owner().close().onComplete(done -> end(failure));
      }
    }

    private void end(Throwable failure) {
      Watchdog.remove(this);
      if (failure == null) {
        closed.tryComplete();
      } else {
        closed.tryFail(failure);
      }
    }

    @Override
    public long check() {
      boolean isDead = isStopping.get() ? hasDeadLoop : trap.hasDeadLoop();
      if (!isDead && !trap.hasCaught() && shortages == HeapMonitor.shortages()) {
        return Watchdog.ROUND_NANOS;
      }
      long age = Watchdog.awakeNanos() - stepNanos;
      if (isStopping.get()) {
        if (age > (isDead ? DEAD_STOP_NANOS_MAX : STEP_NANOS_MAX)) {
          endThreads();
          end(null);
        }
      } else if (age > (isDead ? STEP_NANOS_MAX : LAST_WORK_NANOS_MAX)) {
        stop(Future.succeededFuture());
      } else if (isDead) {
        work();
      }
      return PULSE_NANOS;
    }

    /** Shuts down the threads directly. An event loop closes its sockets as it ends. */
    @SuppressWarnings("FutureReturnValueIgnored") // A dead loop's future may never complete.
    private void endThreads() {
      workers.forEach(ExecutorService::shutdown);
      for (EventExecutor loop : loops) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      }
    }
  }
}
