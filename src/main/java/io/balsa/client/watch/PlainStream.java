package io.balsa.client.watch;

import io.balsa.client.core.ClientContext;
import io.vertx.core.streams.ReadStream;

/**
 * Base class for streams that pass their buffered items to the reader unchanged, as a plain Vert.x
 * {@link ReadStream}. The stream sends no request until it has a handler. Its end handler is called
 * only after all items were delivered, and never after a failure.
 */
public abstract class PlainStream<T> extends LazyStream<T, T, ReadStream<T>> {
  protected PlainStream(ClientContext clientContext) {
    super(clientContext.schedulerOfCaller());
  }

  @Override
  protected final ReadStream<T> self() {
    return this;
  }

  /**
   * Returns false, so that a reader that sets its handlers one by one cannot mistake a failed
   * stream for a complete stream.
   */
  @Override
  protected final boolean endsAfterFailure() {
    return false;
  }

  /** Called on the scheduler when the reader has stopped the stream, or is gone. */
  protected void stopped() {}

  @Override
  protected final void abort(Throwable failure) {
    isOver = true;
    end(failure);
    stopped();
  }

  @Override
  protected final void stop() {
    detach();
    scheduler.later(
        () -> {
          isOver = true;
          stopped();
        });
  }
}
