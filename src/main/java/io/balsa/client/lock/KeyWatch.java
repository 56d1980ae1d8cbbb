package io.balsa.client.lock;

import io.balsa.client.Change;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Link;
import io.vertx.core.Future;

/**
 * Watches a lock holder's key, and runs a callback when the key is deleted or the watch breaks.
 * {@link HolderCheck} uses it to avoid polling.
 *
 * <p>An ordinary watch resumes on another member when it breaks, but this one does not. The other
 * member may have been restored from a backup that lacks the key, and would then never report a
 * deletion. This class must be used only on the client's scheduler.
 */
final class KeyWatch implements Link.WatchSink {
  private final Channel channel;
  private final Runnable onEnd;
  private Link.OpenWatch watch; // Null until the watch is established.
  private boolean isOver;

  /**
   * Creates the watch without opening it.
   *
   * @param onEnd runs once when the watch ends or cannot be opened, but not after {@link #close}
   */
  KeyWatch(Channel channel, Runnable onEnd) {
    this.channel = channel;
    this.onEnd = onEnd;
  }

  void open(String key) {
    Future.succeededFuture()
        .compose(none -> channel.link().watch(WatchOptions.ofKey(key), this))
        .onComplete(this::opened, failure -> end());
  }

  private void opened(Link.OpenWatch opened) {
    watch = opened;
    if (isOver) {
      opened.close();
    }
  }

  /** Returns whether the watch is open, so that it will see any deletion from now on. */
  boolean isEstablished() {
    return watch != null && !isOver;
  }

  void close() {
    // An aborted client closes its whole link, and its event loop may be dead.
    boolean mustClose = isEstablished() && channel.context().failure() == null;
    isOver = true;
    if (mustClose) {
      watch.close();
    }
  }

  private void end() {
    if (!isOver) {
      close();
      onEnd.run();
    }
  }

  @Override
  public void changed(WatchEvent event, long bytes) {
    if (event.changes().stream().anyMatch(Change::isDelete)) {
      end();
    } else {
      watch.credit(bytes);
    }
  }

  @Override
  public void progress(long revision) {
    // Only a change matters.
  }

  @Override
  public void compacted(long compactRevision) {
    end();
  }

  @Override
  public void slow(long resumeFrom) {
    end();
  }

  @Override
  public void denied(RefusedException why) {
    end();
  }

  @Override
  public void ended(String reason) {
    end();
  }
}
