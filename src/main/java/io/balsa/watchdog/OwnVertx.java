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
 * A Vert.x instance that belongs to Balsa, with one context. It tells its owner of a lost task or
 * event loop, and can be closed even then. Any thread.
 */
public final class OwnVertx {
  private static final long PULSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  // These three apply only if a task may have been lost. The first outlasts a member's own limits.
  private static final long LAST_WORK_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);
  private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final long DEAD_STOP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

  private static final String MARK = "balsa.own";

  private final List<ExecutorService> workers = new CopyOnWriteArrayList<>();
  private final Context context;
  private final EventExecutor[] loops;
  private final ErrorTrap trap;
  private final int shortages = HeapMonitor.poll();
  private final AtomicInteger pulses = new AtomicInteger(); // That have not run yet.
  private long pulseNanos = Watchdog.awakeNanos() - PULSE_NANOS; // The watchdog's.

  /**
   * Blocks, and must not be called on a context. The caller must {@link #close} it.
   *
   * @param lost called once on the {@link Watchdog}, or until it returns normally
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

  /** Guards no context until the owner asks it to. */
  public ErrorTrap trap() {
    return trap;
  }

  /** Runs an action on the context; false if its event loop has ended. */
  public boolean run(Runnable action) {
    try {
      context.runOnContext(none -> action.run());
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Whether an event loop has run no task for a second. Ask repeatedly, on the watchdog. */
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
   * Runs the last work on the context, and stops Vert.x. Call it once.
   *
   * @return the outcome of the work; success if the work was lost or an error has spoilt it
   */
  public Future<Void> close(Supplier<Future<Void>> last) {
    Closing closing = new Closing(last);
    Watchdog.add(closing);
    if (!run(closing::work) || trap.hasCaught()) {
      Watchdog.wake();
    }
    return closing.closed.future();
  }

  /** Each step follows the one before it, or the watchdog begins it when that seems lost. */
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

    /** An event loop closes its sockets as it ends. */
    @SuppressWarnings("FutureReturnValueIgnored") // That of a dead loop may never complete.
    private void endThreads() {
      workers.forEach(ExecutorService::shutdown);
      for (EventExecutor loop : loops) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      }
    }
  }
}
