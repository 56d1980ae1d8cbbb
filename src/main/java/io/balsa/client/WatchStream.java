package io.balsa.client;

import io.vertx.codegen.annotations.Fluent;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;

/**
 * A stream of changes to the watched keys: one event per revision, in order, without gaps or
 * duplicates.
 *
 * <p>The stream supports backpressure: while paused, it buffers a bounded number of bytes, and
 * later resumes from the cluster's history. It fails with a {@link RefusedException} of the kind
 * {@code compacted} if undelivered changes were compacted, or the cluster was restored to an
 * earlier revision; the application must then reread the keys. When its client is closed, the
 * stream ends normally and discards undelivered events.
 *
 * <p>It fails over to another member if its own is down, unresponsive or partitioned. If no member
 * can serve it, it waits and then resumes, unless {@code WatchOptions.setOutageMillis} sets a
 * limit.
 *
 * <p>Setting the handler to null closes the stream, like {@link #close}. This interface is
 * thread-safe.
 */
@VertxGen
public interface WatchStream extends ReadStream<WatchEvent> {
  /** Returns the start revision for a new watch that continues after the last delivered event. */
  long resumeFrom();

  /** Closes the watch. No handler is called afterwards. */
  Future<Void> close();

  @Override
  @Fluent
  WatchStream exceptionHandler(@Nullable Handler<Throwable> handler);

  @Override
  @Fluent
  WatchStream handler(@Nullable Handler<WatchEvent> handler);

  @Override
  @Fluent
  WatchStream pause();

  @Override
  @Fluent
  WatchStream resume();

  @Override
  @Fluent
  WatchStream fetch(long amount);

  @Override
  @Fluent
  WatchStream endHandler(@Nullable Handler<Void> handler);
}
