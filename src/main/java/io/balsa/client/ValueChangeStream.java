package io.balsa.client;

import io.vertx.codegen.annotations.Fluent;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;

/**
 * A stream of all entries of {@link SharedValues}, followed by each change. A bad entry is
 * delivered like any other, and also logged and counted as a bad {@link SharedValue} is.
 *
 * <p>The stream starts when its handler is set, and outlasts outages. After a compaction or a
 * restore, it delivers the entries that have been written or removed meanwhile, without their
 * intermediate states. A denied permission fails the stream only during its first load. The stream
 * ends when the client is closed or the handler is set to null.
 *
 * @param <T> the values' type
 */
@VertxGen
public interface ValueChangeStream<T> extends ReadStream<ValueChange<T>> {
  /**
   * Returns a future that completes once all initial entries have been delivered to the handler,
   * even if there are none. If the stream ends before that, the future fails with the stream's
   * failure, or as {@code stream-closed} or {@code client-closed}.
   */
  Future<Void> synced();

  @Override
  @Fluent
  ValueChangeStream<T> exceptionHandler(@Nullable Handler<Throwable> handler);

  @Override
  @Fluent
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ValueChangeStream<T> handler(@Nullable Handler<ValueChange<T>> handler);

  @Override
  @Fluent
  ValueChangeStream<T> pause();

  @Override
  @Fluent
  ValueChangeStream<T> resume();

  @Override
  @Fluent
  ValueChangeStream<T> fetch(long amount);

  @Override
  @Fluent
  ValueChangeStream<T> endHandler(@Nullable Handler<Void> handler);

  // The generator of the RxJava API accepts a ValueChange only in a method with this annotation.
  @Override
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Pipe<ValueChange<T>> pipe() {
    return ReadStream.super.pipe();
  }

  @Override
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Void> pipeTo(WriteStream<ValueChange<T>> destination);
}
