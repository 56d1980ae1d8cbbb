package io.balsa.client.recipe;

import io.vertx.core.streams.ReadStream;

/** A lazy stream of the items themselves, whose end handler is called only if it is complete. */
abstract class PlainStream<T> extends LazyStream<T, T, ReadStream<T>> {
  PlainStream(StandardClient client) {
    super(client.context().contextOfCaller());
  }

  @Override
  final ReadStream<T> self() {
    return this;
  }

  /** A reader that sets its handlers one by one must not take a part for the whole. */
  @Override
  final boolean endsAfterFailure() {
    return false;
  }

  /** Called on the context when the reader has stopped the stream. */
  void stopped() {}

  @Override
  final void stop() {
    detach();
    context.runOnContext(
        none -> {
          isOver = true;
          stopped();
        });
  }
}
