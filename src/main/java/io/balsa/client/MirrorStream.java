package io.balsa.client;

import io.vertx.codegen.annotations.Fluent;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;

/**
 * The items of a key or prefix and then each change, so that a map to which all events are applied
 * always becomes equal to the store: see {@link BalsaClient#mirror}.
 *
 * <p>The items come as puts, in the order of their keys and in as many events as they need, all of
 * one revision. After that there is one event for each revision, as from a watch. When changes are
 * lost, because they were compacted or the cluster was restored from a backup, the range is read
 * again, and the difference comes as such events: a put of each key that is another one now, a
 * deletion of each that is gone. Changes in between are skipped then, as are the previous items.
 *
 * <p>The stream begins when it gets a handler. It resumes by itself and fails only if the keys may
 * not be read, or after {@link WatchOptions#setOutageMillis an outage}; it ends without a failure
 * when its client is closed. A paused stream holds a bounded number of bytes. For each item it
 * remembers the key and a number, and not the value.
 *
 * <p>Setting the handler to null closes the stream, as {@link #close} does: no handler is called
 * any more. Any thread.
 */
@VertxGen
public interface MirrorStream extends ReadStream<WatchEvent> {
  /**
   * Completes when the handler has had every item that was there at the start, also if there was
   * none; fails if the stream ends before.
   */
  Future<Void> synced();

  /** Ends the stream; no event comes after. */
  Future<Void> close();

  @Override
  @Fluent
  MirrorStream exceptionHandler(@Nullable Handler<Throwable> handler);

  @Override
  @Fluent
  MirrorStream handler(@Nullable Handler<WatchEvent> handler);

  @Override
  @Fluent
  MirrorStream pause();

  @Override
  @Fluent
  MirrorStream resume();

  @Override
  @Fluent
  MirrorStream fetch(long amount);

  @Override
  @Fluent
  MirrorStream endHandler(@Nullable Handler<Void> handler);
}
