package io.balsa.client.watch;

import io.balsa.client.core.ClientContext;
import io.vertx.core.streams.ReadStream;

/** A lazy stream of the items themselves, whose end handler is called only if it is complete. */
public abstract class PlainStream<T> extends LazyStream<T, T, ReadStream<T>> {
  protected PlainStream(ClientContext clientContext) {
    super(clientContext.schedulerOfCaller());
  }

  @Override
  protected final ReadStream<T> self() {
    return this;
  }

  /** A reader that sets its handlers one by one must not take a part for the whole. */
  @Override
  protected final boolean endsAfterFailure() {
    return false;
  }

  /** Called on the scheduler when the reader has stopped the stream. */
  protected void stopped() {}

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
