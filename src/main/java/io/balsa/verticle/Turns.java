package io.balsa.verticle;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs an engine object on its event loop. Inputs are handled as they arrive, and one flush follows
 * for all inputs of one turn of the loop. A failure of the object ends the member: it then gets no
 * more inputs.
 *
 * <p>An event loop reads its sockets only when it has no task left, or after a second. So long work
 * in short steps would still hold up peers and clients. After each slice of work the object
 * therefore pauses until the sockets were read, and its inputs wait in their order.
 */
final class Turns {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Context context;
  private final Runnable flush;
  private final Handler<Throwable> failed;
  private final LongSupplier nanoClock;
  private final Queue<Runnable> waiting = new ArrayDeque<>(); // Inputs of one pause.
  private long workedNanos; // Since the last pause.
  private boolean paused;
  private boolean scheduled; // A flush is due.
  private volatile boolean over;

  Turns(Context context, Runnable flush, Handler<Throwable> failed, LongSupplier nanoClock) {
    this.context = context;
    this.flush = flush;
    this.failed = failed;
    this.nanoClock = nanoClock;
  }

  /** Runs an input of the object; a flush follows. */
  void take(Runnable input) {
    if (over) {
      return;
    }
    if (paused) {
      waiting.add(input);
    } else {
      guard(input);
    }
    again();
  }

  /** The same for an input whose effect the caller needs at once, even in a pause. */
  void takeNow(Runnable input) {
    take(input);
    takeWaiting();
  }

  /** Asks for a flush in a later turn. */
  void again() {
    if (!scheduled && !over) {
      scheduled = true;
      if (!paused) {
        context.runOnContext(none -> flush());
      }
    }
  }

  private void flush() {
    scheduled = false;
    paused = true; // What the flush asks for is scheduled below.
    guard(flush);
    if (workedNanos >= SLICE_NANOS) {
      // Unlike a task, a timer runs only after the loop has looked at its sockets.
      Contexts.schedule(context, 0, TimeUnit.NANOSECONDS, this::resume);
    } else {
      goOn();
    }
  }

  private void resume() {
    workedNanos = 0;
    goOn();
  }

  private void goOn() {
    paused = false;
    takeWaiting();
    if (scheduled) {
      scheduled = false;
      again();
    }
  }

  private void takeWaiting() {
    while (!waiting.isEmpty()) {
      guard(waiting.remove());
    }
  }

  /** Flushes the inputs so far, and ignores all later ones. */
  void end() {
    takeWaiting();
    if (scheduled) {
      guard(flush);
    }
    over = true;
  }

  /** Ignores all inputs that have not run yet. Any thread. */
  void abandon() {
    over = true;
  }

  /** Whether inputs are ignored. */
  boolean isOver() {
    return over;
  }

  private void guard(Runnable step) {
    if (over) {
      return;
    }
    long startNanos = nanoClock.getAsLong();
    try {
      step.run();
      workedNanos += nanoClock.getAsLong() - startNanos;
    } catch (RuntimeException | Error e) {
      over = true;
      failed.handle(e);
    }
  }
}
