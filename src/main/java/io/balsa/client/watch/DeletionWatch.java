package io.balsa.client.watch;

import io.balsa.client.Change;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Watches a key, and completes a future when the key is deleted. The {@code following} factory
 * methods create a variant that instead passes every change of a key or prefix to a listener. Both
 * variants survive outages of any length.
 *
 * <p>This class must be used only on the client's scheduler.
 */
public final class DeletionWatch {
  private final Promise<Boolean> deleted = Promise.promise();
  private final Predicate<WatchEvent> isAwaited;
  private WatchStream watch; // Null until it is open.
  private boolean isClosing;

  /**
   * Waits for the key's deletion, or lets the caller poll if the members have no room.
   *
   * @param from the first revision at which the key may have been deleted
   */
  public static DeletionWatch orPolling(Watches watches, Buffer key, long from) {
    WatchOptions options = new WatchOptions().setKey(key).setFrom(from);
    return new DeletionWatch(watches, options, DeletionWatch::hasDeletion);
  }

  private static boolean hasDeletion(WatchEvent event) {
    return event.changes().stream().anyMatch(Change::isDelete);
  }

  /**
   * Passes all changes below a prefix to the listener, until the watch is cancelled, its revision
   * is compacted, or the members have no room for it.
   */
  public static DeletionWatch following(
      Watches watches, String prefix, long from, Consumer<WatchEvent> listener) {
    return following(watches, WatchOptions.ofPrefix(prefix), from, listener);
  }

  /** Passes all changes of a key or prefix to the listener, like the overload for a prefix. */
  public static DeletionWatch following(
      Watches watches, WatchOptions keys, long from, Consumer<WatchEvent> listener) {
    return new DeletionWatch(
        watches,
        keys.setFrom(from),
        event -> {
          listener.accept(event);
          return false;
        });
  }

  private DeletionWatch(Watches watches, WatchOptions options, Predicate<WatchEvent> isAwaited) {
    this.isAwaited = isAwaited;
    Outage.retry(
            watches.channel(), Outage.ENDLESS, () -> watches.watchOrPoll(options), () -> !isOver())
        .onSuccess(this::opened)
        .onFailure(this::failed);
  }

  /**
   * Completes with true if the key was deleted. Completes with false after {@link #cancel}. It also
   * completes with false if the history was compacted or the watch was refused for lack of room.
   * The caller must then read the key, and may watch again at once.
   */
  public Future<Boolean> deleted() {
    return deleted.future();
  }

  /** Stops waiting. */
  public void cancel() {
    complete(false);
  }

  private boolean isOver() {
    return deleted.future().isComplete();
  }

  private void opened(WatchStream opened) {
    watch = opened;
    if (isOver()) {
      watch.close();
      return;
    }
    watch
        .exceptionHandler(this::failed)
        .endHandler(
            none -> {
              if (!isClosing) { // The end handler is also called after a compaction.
                deleted.tryFail(ClientErrors.closed());
              }
            })
        .handler(
            event -> {
              if (!isClosing && isAwaited.test(event)) {
                complete(true);
              }
            });
  }

  private void failed(Throwable failure) {
    if (ClientErrors.isCompacted(failure) || failure instanceof WatchRefusedException) {
      complete(false);
    } else {
      deleted.tryFail(failure);
    }
  }

  /** Closes the watch before completing the future, so that the caller continues with none open. */
  private void complete(boolean isDeleted) {
    isClosing = true;
    if (watch == null) {
      deleted.tryComplete(isDeleted);
    } else {
      watch.close().onComplete(closed -> deleted.tryComplete(isDeleted));
    }
  }
}
