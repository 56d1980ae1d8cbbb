package io.balsa.client.watch;

import io.balsa.client.ErrorKinds;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream that buffers its items until the reader asks for them, and delivers them on one
 * scheduler. The subclass must bound the number of items.
 *
 * <p>A reader whose verticle has been undeployed gets no further item, whether the item was already
 * buffered or is the answer to an earlier request.
 *
 * <p>Items are added on the scheduler; all other methods may be called on any thread.
 *
 * @param <T> what is buffered
 * @param <R> what the reader gets
 * @param <S> the type of the stream for the reader
 */
public abstract class BufferedStream<T, R, S extends ReadStream<R>> implements ReadStream<R> {
  private static final Logger LOG = LoggerFactory.getLogger(BufferedStream.class);

  protected final Scheduler scheduler;
  private Runnable nextStep; // Null unless it waits for the reader. Used on the scheduler only.
  // The fields below are guarded by items.
  private final Deque<T> items = new ArrayDeque<>();
  private Handler<R> handler;
  private Handler<Throwable> exceptionHandler;
  private Handler<Void> endHandler;
  private long endHandlerChanges; // How often the reader has set or removed its end handler.
  private long demand = Long.MAX_VALUE;
  private boolean isDraining; // Or scheduled to.
  private boolean isEnded;
  private boolean isDetached;
  private Throwable failure;
  private boolean isFailureReported;
  private boolean hasReportedEnd;

  /** An open stream, which flows as soon as it has a handler. */
  protected BufferedStream(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** This stream, for the reader. */
  protected abstract S self();

  /** Converts an item just before it is delivered; on the scheduler. */
  protected abstract R deliver(T item);

  /** Whether the end handler is called after a failure too. */
  protected boolean endsAfterFailure() {
    return true;
  }

  /** Called when the reader sets its handler to null. */
  protected abstract void stop();

  /**
   * Ends the stream and its requests because the reader is gone. It is called on the scheduler, and
   * the stream may have ended already.
   */
  protected abstract void abort(Throwable failure);

  /** Whether the reader's verticle has been undeployed. */
  protected boolean isReaderGone() {
    return scheduler.hasEnded();
  }

  @Override
  public S handler(Handler<R> handler) {
    if (handler == null) {
      stop();
      return self();
    }
    synchronized (items) {
      this.handler = handler;
      schedule();
    }
    return self();
  }

  @Override
  public S exceptionHandler(Handler<Throwable> handler) {
    synchronized (items) {
      exceptionHandler = handler;
      schedule();
    }
    return self();
  }

  @Override
  public S endHandler(Handler<Void> handler) {
    synchronized (items) {
      endHandler = handler;
      endHandlerChanges++;
      schedule();
    }
    return self();
  }

  @Override
  public S pause() {
    synchronized (items) {
      demand = 0;
    }
    return self();
  }

  @Override
  public S resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public S fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("fetch: found " + amount + ", expected 0 or more");
    }
    synchronized (items) {
      demand += Math.min(amount, Long.MAX_VALUE - demand);
      schedule();
    }
    return self();
  }

  /** Closes the stream if the caller cancels the transfer. The destination is then not ended. */
  @Override
  public Future<Void> pipeTo(WriteStream<R> destination) {
    Future<Void> piped = AwaitableFuture.ifVirtual(ReadStream.super.pipeTo(destination));
    CallCancellation.current().onComplete(none -> stop());
    return piped;
  }

  @Override
  public <C, A> Future<C> collect(Collector<R, A, C> collector) {
    return AwaitableFuture.ifVirtual(ReadStream.super.collect(collector));
  }

  protected final boolean hasExceptionHandler() {
    synchronized (items) {
      return exceptionHandler != null;
    }
  }

  /** A step whose failure is passed on: Vert.x would only log it, and the stream would stall. */
  protected static <E> Handler<E> guarded(Handler<E> step, Handler<Throwable> onFailure) {
    return input -> {
      try {
        step.handle(input);
      } catch (RuntimeException | Error e) {
        onFailure.handle(e);
      }
    };
  }

  /**
   * Runs a step on the scheduler once the reader has taken all buffered items, which may be at
   * once. Only one step can wait.
   */
  protected final void whenTaken(Runnable step) {
    if (isEmpty()) {
      step.run();
    } else {
      nextStep = step;
    }
  }

  /** Is called once the handler has returned. On a virtual thread, other tasks may run earlier. */
  private void afterHandler() {
    if (nextStep != null && isTaken()) {
      Runnable step = nextStep;
      nextStep = null;
      scheduler.later(step);
    }
  }

  private boolean isTaken() {
    synchronized (items) {
      return items.isEmpty() && !isDetached;
    }
  }

  protected final boolean isEmpty() {
    synchronized (items) {
      return items.isEmpty();
    }
  }

  protected final void add(T item) {
    synchronized (items) {
      if (isEnded) {
        return;
      }
      items.add(item);
      if (isDraining) {
        return;
      }
      isDraining = true;
    }
    drain();
  }

  /** Ends the stream after the buffered items; the failure is null if there was none. */
  protected final void end(Throwable failure) {
    synchronized (items) {
      if (!isEnded) {
        isEnded = true;
        this.failure = failure;
        schedule();
      }
    }
  }

  /** Ends the stream without the buffered items. */
  final void endNow(Throwable failure) {
    synchronized (items) {
      items.clear();
      end(failure);
    }
  }

  /** Drops the buffered items. */
  protected final void clear() {
    synchronized (items) {
      items.clear();
    }
  }

  /**
   * Drops the buffered items and the handlers. A reader that sets new handlers gets a failure,
   * because the stream must not look complete and empty.
   */
  protected final void detach() {
    synchronized (items) {
      items.clear();
      isEnded = true;
      isDetached = true;
      isFailureReported = false;
      handler = null;
      exceptionHandler = null;
      endHandler = null;
    }
  }

  private void schedule() {
    if (!isDraining) {
      isDraining = true;
      scheduler.later(() -> drain());
    }
  }

  private void drain() {
    while (true) {
      if (isReaderGone() && !isEmpty()) {
        dropItemsAndAbort();
      }
      T item;
      Handler<R> receiver;
      synchronized (items) {
        item = handler == null || demand == 0 ? null : items.poll();
        if (item == null) {
          isDraining = false;
          break;
        }
        if (demand != Long.MAX_VALUE) {
          demand--;
        }
        receiver = handler;
      }
      scheduler.dispatch(deliver(item), receiver);
      afterHandler();
    }
    reportEnd();
  }

  private void dropItemsAndAbort() {
    Throwable closed = ClientErrors.streamClosed();
    synchronized (items) {
      items.clear();
      if (isEnded && failure == null && !endsAfterFailure()) {
        failure = closed; // The end handler of such a stream means that no item is missing.
      }
    }
    abort(closed);
  }

  private void reportEnd() {
    Throwable cause;
    Handler<Throwable> failed = null;
    Handler<Void> ended = null;
    long changesBefore;
    boolean isUnhandled;
    synchronized (items) {
      if (!isEnded || handler == null || !items.isEmpty()) {
        return;
      }
      cause = isDetached ? ClientErrors.streamUsed() : failure;
      changesBefore = endHandlerChanges;
      isUnhandled = cause != null && exceptionHandler == null && !hasReportedEnd;
      hasReportedEnd = true;
      if (cause != null && !isFailureReported && exceptionHandler != null) {
        failed = exceptionHandler;
        isFailureReported = true;
      }
      if (cause == null || endsAfterFailure()) {
        ended = endHandler;
        endHandler = null;
      }
    }
    if (isUnhandled && !ClientErrors.is(cause, ErrorKinds.CLIENT_CLOSED)) {
      LOG.warn(
          "a stream without an exception handler has failed reason=\"{}\"", cause.getMessage());
    }
    if (failed != null) {
      scheduler.dispatch(cause, failed);
    }
    // A reader that treats a failure as final, such as Vert.x's adapter for RxJava, removes its end
    // handler inside its exception handler.
    if (ended != null && (failed == null || !hasEndHandlerChanged(changesBefore))) {
      scheduler.dispatch(null, ended);
    }
  }

  private boolean hasEndHandlerChanged(long changesBefore) {
    synchronized (items) {
      return endHandlerChanges != changesBefore;
    }
  }
}
