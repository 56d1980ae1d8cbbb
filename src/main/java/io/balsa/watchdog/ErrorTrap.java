package io.balsa.watchdog;

import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a task or an event loop was lost to an {@link Error}. Vert.x would only log that,
 * and whoever waits for the task would wait forever. The first error is kept without allocating,
 * and handed to the owner on the {@link Watchdog}, repeatedly if the owner throws. Any thread.
 */
public final class ErrorTrap implements Watchdog.Check {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorTrap.class);
  private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int CALM_WAITS_MAX = 12;
  private static final String DIRECT = "irect ";

  private final Vertx vertx;
  private final Handler<Throwable> owner;
  private volatile EventExecutor[] loops = {};
  private volatile Throwable caught; // Null before the first.
  private volatile boolean isClosed;
  private int shortages; // This and the next are the watchdog's.
  private int calmWaits;

  static {
    isOutOfHeap(new OutOfMemoryError("")); // Its first run links classes, which needs memory.
  }

  /** Tells its owner nothing until it is opened. */
  public ErrorTrap(Vertx vertx, Handler<Throwable> owner) {
    this.vertx = vertx;
    this.owner = owner;
  }

  /** A lack of direct memory does not count: it ends only a connection. */
  public static boolean isOutOfHeap(Throwable failure) {
    return failure instanceof OutOfMemoryError
        && (failure.getMessage() == null || !failure.getMessage().contains(DIRECT));
  }

  /** Whether a failure is an error, or has one as its cause. */
  public static boolean stemsFromError(Throwable failure) {
    return failure instanceof Error || (failure != null && failure.getCause() instanceof Error);
  }

  /** All event loops of a Vert.x. */
  static EventExecutor[] loopsOf(Vertx vertx) {
    List<EventExecutor> all = new ArrayList<>();
    ((VertxInternal) vertx).eventLoopGroup().forEach(all::add);
    ((VertxInternal) vertx).acceptorEventLoopGroup().forEach(all::add);
    return all.toArray(EventExecutor[]::new);
  }

  /** The caller must {@link #close} it. */
  public void open() {
    Watchdog.add(this);
  }

  /** Also notices the death of any event loop. The caller must close it before its Vert.x. */
  public void openWithLoops() {
    loops = loopsOf(vertx);
    open();
  }

  public void close() {
    isClosed = true;
    Watchdog.remove(this);
  }

  /** Catches the errors of a context that runs only Balsa's own logic. */
  public void guard(Context context) {
    install(context, true);
  }

  /**
   * Catches only a lack of heap, on a context that serves clients. Their other errors must not end
   * a member.
   */
  public void guardShared(Context context) {
    install(context, false);
  }

  private void install(Context context, boolean takesAll) {
    Handler<Throwable> former = context.exceptionHandler();
    context.exceptionHandler(
        failure -> {
          boolean isLoss =
              failure instanceof OutOfMemoryError
                  ? isOutOfHeap(failure)
                  : takesAll && failure instanceof Error;
          if (isLoss) {
            report(failure);
          }
          passOn(failure, former == null ? vertx.exceptionHandler() : former);
        });
  }

  /** As Vert.x does on a context without a handler. */
  private void passOn(Throwable failure, Handler<Throwable> handler) {
    try {
      if (handler == null) {
        LOG.error("unhandled exception", failure);
      } else {
        handler.handle(failure);
      }
    } catch (OutOfMemoryError e) { // It would end the event loop.
      report(e);
    }
  }

  /** Takes a failure that was caught elsewhere. Allocates nothing. */
  public void report(Throwable failure) {
    if (caught == null) {
      caught = failure;
      Watchdog.wake();
    }
  }

  public boolean hasCaught() {
    return caught != null;
  }

  /** Whether an event loop has ended; false unless it was {@link #openWithLoops}. */
  public boolean hasDeadLoop() {
    for (EventExecutor loop : loops) {
      if (loop.isShuttingDown()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public long check() {
    if (caught == null && hasDeadLoop()) {
      caught = new IllegalStateException("an event loop has died, usually of an OutOfMemoryError");
    }
    boolean isCalm = shortages == HeapMonitor.shortages();
    shortages = HeapMonitor.shortages();
    if (isClosed || caught == null) {
      return Watchdog.ROUND_NANOS;
    }
    // While the heap is full, the owner's stop would lose tasks too.
    if (caught instanceof OutOfMemoryError
        && (calmWaits == 0 || !isCalm)
        && calmWaits++ < CALM_WAITS_MAX) {
      return CALM_NANOS;
    }
    owner.handle(caught);
    close();
    return Watchdog.ROUND_NANOS;
  }
}
