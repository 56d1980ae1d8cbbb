package io.balsa.watchdog;

import io.balsa.internals.Contexts;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that an {@link Error}, such as an {@code OutOfMemoryError}, has killed a task or an event
 * loop, and notifies the member or client that owns it. Vert.x would only log the error, and
 * callers would wait for the lost task forever.
 *
 * <p>The first error is recorded without allocating memory. The owner's handler receives it on the
 * {@link Watchdog} thread, and is called again if it throws. This class is thread-safe.
 */
public final class ErrorTrap implements Watchdog.Check {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorTrap.class);
  private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int CALM_WAITS_MAX = 12;
  private static final String DIRECT = "irect ";

  private final Vertx vertx;
  private final Handler<Throwable> owner;
  private volatile EventExecutor[] loops = {};
  private volatile Throwable caught; // The first error, or null.
  private volatile boolean isClosed;
  private int shortages; // Only the watchdog thread uses this field and the next.
  private int calmWaits;

  static {
    // Warm up now: the first call links classes, which needs memory.
    isOutOfHeap(new OutOfMemoryError(""));
  }

  /** Creates a trap, which does not notify its owner until it is opened. */
  public ErrorTrap(Vertx vertx, Handler<Throwable> owner) {
    this.vertx = vertx;
    this.owner = owner;
  }

  /**
   * Returns whether the failure means that the heap is exhausted. A lack of direct memory does not
   * count, because it only closes a connection.
   */
  public static boolean isOutOfHeap(Throwable failure) {
    return failure instanceof OutOfMemoryError
        && (failure.getMessage() == null || !failure.getMessage().contains(DIRECT));
  }

  /** Whether a failure is an error, or has one as its cause. */
  public static boolean stemsFromError(Throwable failure) {
    return failure instanceof Error || (failure != null && failure.getCause() instanceof Error);
  }

  /** Returns all event loops of a Vert.x instance. */
  static EventExecutor[] loopsOf(Vertx vertx) {
    List<EventExecutor> all = new ArrayList<>();
    Contexts.eventLoops(vertx).forEach(all::add);
    Contexts.acceptorLoops(vertx).forEach(all::add);
    return all.toArray(EventExecutor[]::new);
  }

  /** Starts reporting errors to the owner. The caller must {@link #close} the trap. */
  public void open() {
    Watchdog.add(this);
  }

  /**
   * Opens the trap, and also detects the death of any event loop. The caller must close the trap
   * before it closes Vert.x.
   */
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
   * Catches only heap exhaustion, on a context that serves clients. Other errors on such a context
   * must not stop the member.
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

  /** Passes the failure to the handler. If there is none, logs the failure as Vert.x would. */
  private void passOn(Throwable failure, Handler<Throwable> handler) {
    try {
      if (handler == null) {
        LOG.error("unhandled exception", failure);
      } else {
        handler.handle(failure);
      }
    } catch (OutOfMemoryError e) { // If it escaped, it would kill the event loop.
      report(e);
    }
  }

  /** Records a failure that was caught elsewhere, without allocating memory. */
  public void report(Throwable failure) {
    if (caught == null) {
      caught = failure;
      Watchdog.wake();
    }
  }

  public boolean hasCaught() {
    return caught != null;
  }

  /**
   * Returns whether an event loop has ended. Always false unless {@link #openWithLoops} was called.
   */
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
    // Wait for the heap to recover, or the owner's shutdown would lose tasks too.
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
