package io.balsa.client;

import io.vertx.codegen.annotations.Fluent;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;

/**
 * A stream of the current items of a key or prefix, followed by every change. A map to which all
 * events are applied converges to the store's content; see {@link BalsaClient#mirror}.
 *
 * <p>The initial items arrive as puts, in key order and at one revision, in as many events as
 * necessary. After that there is one event per revision, as from a watch. If changes were compacted
 * while the client was disconnected, or the cluster was restored from a backup, the mirror rereads
 * the range and reports only the differences: a put for each new or changed key, and a delete for
 * each missing one. These events skip intermediate changes, and have no previous items. The mirror
 * also rereads the range after it could reach no member, because the cluster may have been wiped
 * meanwhile. If the cluster's history is intact, that causes no event, and no change is skipped.
 *
 * <p>The stream starts when its handler is set, and waits while no member is reachable or has room
 * for its watch. It fails with a {@link BalsaException} only if the keys cannot be read, as with
 * {@code permission-denied}, if its embedded member stops on its own, or if you set a limit with
 * {@code WatchOptions.setOutageMillis} and an outage exceeds it. It ends normally when its client
 * is closed, but fails as {@code client-closed} if the client was closed before. While paused, it
 * buffers a bounded number of bytes. For each item it retains the key and a checksum, but not the
 * value.
 *
 * <p>A synced mirror with neither an exception handler nor an outage limit outlasts a refusal of
 * its user. It logs a warning, and keeps trying with a delay that grows to 32 s.
 *
 * <p>Setting the handler to null closes the stream, like {@link #close}. This interface is
 * thread-safe.
 */
@VertxGen
public interface MirrorStream extends ReadStream<WatchEvent> {
  /**
   * Returns a future that completes once all initial items have been delivered to the handler, even
   * if there are none. If the stream ends before that, the future fails with the stream's failure,
   * or as {@code stream-closed} or {@code client-closed}.
   */
  Future<Void> synced();

  /**
   * Sets a handler that learns whether the mirror is current; at first it is not. It gets true when
   * a member serves the mirror, and all changes up to its loading or reconnection have been
   * delivered. It gets false when the member is lost, is silent for about a request timeout or is
   * cut off from its cluster, while the range is reread, and when the stream fails or its client is
   * closed. A current mirror still lags by the events that are in transit or buffered.
   *
   * <p>The default implementation never calls the handler.
   */
  @Fluent
  default MirrorStream currentHandler(@Nullable Handler<Boolean> handler) {
    return this;
  }

  /** Closes the stream. No handler is called afterwards. */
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
