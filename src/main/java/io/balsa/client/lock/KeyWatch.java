package io.balsa.client.lock;

import io.balsa.client.Change;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Link;
import io.vertx.core.Future;

/**
 * Watches a key from now on, until it is deleted or the link's watch ends. It never resumes,
 * because the next member may have another history. Confined to the client's scheduler.
 */
final class KeyWatch implements Link.WatchSink {
  private final Channel channel;
  private final Runnable onEnd;
  private Link.OpenWatch watch; // Null until it is in place.
  private boolean isOver;

  /**
   * Not open yet.
   *
   * @param onEnd runs once unless it is closed before, also if it cannot be opened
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

  /** Whether a deletion from now on would end it. */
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
