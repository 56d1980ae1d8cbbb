package io.balsa.jdk;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the items of a stream from the event loop to a listener, in order and one at a time. */
final class Delivery<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

  /** Items that may wait for the listener; the stream buffers the rest. */
  private static final int WINDOW = 16;

  private final Loop loop;
  private final Executor executor;
  private final ReadStream<T> stream;
  private final Consumer<T> listener;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Notice<Void> notice;
  private final Runnable closeHook = this::streamEnded;
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private boolean isRunning; // Guarded by steps.
  private Scheduler.Pending reported = Scheduler.Pending.NONE; // Guarded by steps.
  private volatile boolean isClosed;

  private Delivery(Loop loop, Executor executor, ReadStream<T> stream, Consumer<T> listener) {
    this.loop = loop;
    this.executor = executor;
    this.stream = stream;
    this.listener = listener;
    this.notice = new Notice<>(ended, loop.threads());
  }

  /** Delivers on Balsa's threads. Must be called on the loop. */
  static <T> Delivery<T> start(Loop loop, ReadStream<T> stream, Consumer<T> listener) {
    return start(loop, loop.threads()::deliver, stream, listener);
  }

  /** Delivers with the given executor. Must be called on the loop. */
  static <T> Delivery<T> start(
      Loop loop, Executor executor, ReadStream<T> stream, Consumer<T> listener) {
    Delivery<T> delivery = new Delivery<>(loop, executor, stream, listener);
    loop.addCloseHook(delivery.closeHook);
    stream
        .pause()
        .exceptionHandler(delivery::end)
        .endHandler(none -> delivery.streamEnded())
        .handler(item -> delivery.enqueue(() -> delivery.deliver(item)))
        .fetch(WINDOW);
    return delivery;
  }

  /** Runs a step after the items that have arrived so far. */
  void enqueue(Runnable step) {
    synchronized (steps) {
      steps.add(step);
      if (isRunning) {
        return;
      }
      isRunning = true;
      reported = loop.hooks().workBegan("a subscription's listener", () -> true, _ -> false);
    }
    executor.execute(this::runSteps);
  }

  /**
   * Completes when the listener has had the stream's first load. If the caller stops waiting before
   * that, this delivery is closed.
   *
   * @param synced completes when the stream has passed on that load
   */
  Future<Void> loaded(Future<Void> synced, Future<?> abandoned) {
    Promise<Void> loaded = Promise.promise();
    Runnable complete =
        () -> {
          if (loop.isClosed()) { // Items are now skipped, so the load may be incomplete.
            loaded.fail(loop.closedError());
          } else {
            loaded.complete();
          }
        };
    synced.onSuccess(_ -> enqueue(complete)).onFailure(loaded::fail);
    return closingIfAbandoned(loaded.future(), abandoned);
  }

  /** Returns the result, and closes this delivery if the caller stops waiting for it. */
  Future<Void> closingIfAbandoned(Future<Void> result, Future<?> abandoned) {
    abandoned.onComplete(
        _ -> {
          if (!result.isComplete()) {
            close();
          }
        });
    return result;
  }

  private void runSteps() {
    for (Runnable step = nextStep(); step != null; step = nextStep()) {
      step.run();
    }
  }

  private Runnable nextStep() {
    synchronized (steps) {
      isRunning = !steps.isEmpty();
      if (!isRunning) {
        reported.cancel();
      }
      return steps.poll();
    }
  }

  private void deliver(T item) {
    if (isClosed || loop.isClosed()) {
      return;
    }
    callListener(listener, item);
    loop.run(() -> stream.fetch(1));
  }

  /** Calls a listener, and only logs its failure. */
  static <T> void callListener(Consumer<T> listener, T item) {
    try {
      listener.accept(item);
    } catch (Throwable e) { // Also errors and sneaky throws: the stream would stall in silence.
      LOG.warn("listener failed, continuing with the next event", e);
    }
  }

  /** A client that closes itself after an error ends its streams as any close does. */
  private void streamEnded() {
    end(loop.isLost() ? loop.closedError() : null);
  }

  private void end(Throwable failure) {
    loop.removeCloseHook(closeHook);
    enqueue(
        () -> {
          if (failure == null) {
            ended.complete(null);
          } else if (ended.completeExceptionally(failure)) {
            LOG.warn("subscription ended reason=\"{}\"", failure.getMessage());
          }
        });
  }

  CompletionStage<Void> ended() {
    return notice.stage();
  }

  /** Runs a quick action at the end of the stream, with its failure or null. */
  @SuppressWarnings("FutureReturnValueIgnored") // The action does not fail.
  void onEnd(Consumer<Throwable> action) {
    ended.whenComplete((none, failure) -> action.accept(failure));
  }

  void close() {
    isClosed = true;
    loop.run(() -> stream.handler(null));
    end(null);
  }
}
