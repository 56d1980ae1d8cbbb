package io.balsa.client.watch;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;

/**
 * A buffered stream that asks the cluster for nothing until it gets a handler.
 *
 * @param <T> what is buffered
 * @param <R> what the reader gets
 * @param <S> the type of the stream for the reader
 */
public abstract class LazyStream<T, R, S extends ReadStream<R>> extends BufferedStream<T, R, S> {
  // Used on the scheduler only.
  private boolean isStarted;
  protected boolean isOver;

  protected LazyStream(Scheduler scheduler) {
    super(scheduler);
  }

  /** Called once, on the scheduler. */
  protected abstract void start();

  @Override
  public S handler(Handler<R> handler) {
    if (handler != null) {
      scheduler.later(
          () -> {
            if (!isStarted && !isOver) {
              isStarted = true;
              start();
            }
          });
    }
    return super.handler(handler);
  }
}
