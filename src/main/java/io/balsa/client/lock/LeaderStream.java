package io.balsa.client.lock;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.OldestKey;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Outage;
import io.balsa.client.watch.StreamRecovery;
import io.balsa.client.watch.UncertainHistoryException;
import io.balsa.client.watch.WatchRefusedException;
import io.balsa.client.watch.Watches;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * The leaders of an election, one after the other. Watches the key of the leader until it is
 * deleted, and then reads which key was first at that revision. A slow reader gets only the newest.
 */
final class LeaderStream extends LazyStream<KeyValue, KeyValue, ReadStream<KeyValue>> {
  private final Watches watches;
  private final String prefix;
  private final boolean isPersistent;
  private final StreamRecovery recovery;
  private final boolean wasClientOpen;
  // Used on the scheduler only.
  private WatchStream watch; // Null while there is none.
  private boolean hasBegun; // The cluster has answered once.
  private KeyValue reported; // The newest item; null before the first.

  /**
   * Creates a stream that starts when it gets a handler.
   *
   * @param isPersistent whether to outlast refusals even with an exception handler
   */
  LeaderStream(Watches watches, String prefix, boolean isPersistent) {
    super(watches.channel().context().schedulerOfCaller());
    this.watches = watches;
    this.prefix = prefix;
    this.isPersistent = isPersistent;
    this.recovery =
        new StreamRecovery(watches, scheduler, "leader observer", prefix, () -> !isOver);
    this.wasClientOpen = !watches.channel().context().isClosed();
  }

  @Override
  protected ReadStream<KeyValue> self() {
    return this;
  }

  @Override
  protected KeyValue deliver(KeyValue item) {
    return item;
  }

  @Override
  protected void start() {
    find(0);
  }

  private void find(long revision) {
    Outage.retry(
            watches.channel(),
            Outage.ENDLESS,
            () -> LockQueue.first(watches.channel(), prefix, revision),
            () -> !isOver)
        .onSuccess(guarded(this::found, this::fail))
        .onFailure(this::recoverOrFail);
  }

  private boolean outlastsRefusals() {
    return hasBegun && !isReaderGone() && (isPersistent || !hasExceptionHandler());
  }

  private void found(OldestKey first) {
    if (isOver) {
      return;
    }
    hasBegun = true;
    WatchOptions options = new WatchOptions().setFrom(first.revision() + 1);
    if (first.holder() == null) {
      watch(options.setPrefix(Buffer.buffer(prefix)));
    } else {
      report(first.holder());
      watch(options.setKey(first.holder().key()));
    }
  }

  private void report(KeyValue leader) {
    // After a compaction the same leader may be found again. A successor's key may be older than
    // the last proclamation.
    if (!leader.equals(reported)) {
      reported = leader;
      clear();
      add(leader);
    }
  }

  private void watch(WatchOptions options) {
    recovery
        .watch(options)
        .onSuccess(
            opened -> {
              if (isOver) {
                opened.close();
                return;
              }
              watch = opened;
              watch
                  .exceptionHandler(this::recoverOrFail)
                  .endHandler(
                      none -> {
                        if (watch == opened) { // Else the leader is read again.
                          fail(null);
                        }
                      })
                  .handler(guarded(event -> changed(event, options.getKey() != null), this::fail));
            })
        .onFailure(this::recoverOrFail);
  }

  private void changed(WatchEvent event, boolean isOfLeader) {
    Change change = event.changes().get(0);
    if (isOfLeader && !change.isDelete()) {
      report(change.item());
    } else {
      findAgain(event.revision());
    }
  }

  private void recoverOrFail(Throwable failure) {
    if (ClientErrors.isCompacted(failure)
        || failure instanceof UncertainHistoryException
        || failure instanceof WatchRefusedException) {
      findAgain(0);
    } else if (StreamRecovery.isRefusal(failure) && outlastsRefusals()) {
      closeWatch();
      recovery.retryAfterRefusal(failure, () -> find(0));
    } else {
      fail(failure);
    }
  }

  private void findAgain(long revision) {
    closeWatch();
    find(revision);
  }

  private void closeWatch() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  private void fail(Throwable failure) {
    if (!isOver) {
      isOver = true;
      if (watch != null) {
        watch.close();
      }
      end(isOrdinaryClose(failure) ? null : failure);
    }
  }

  /** Between two watches, the stream learns of its client's close from a refused call. */
  private boolean isOrdinaryClose(Throwable failure) {
    return wasClientOpen
        && watches.channel().context().failure() == null
        && ClientErrors.is(failure, ErrorKinds.CLIENT_CLOSED);
  }

  @Override
  protected void abort(Throwable failure) {
    fail(failure);
  }

  @Override
  protected void stop() {
    detach();
    scheduler.later(
        () -> {
          isOver = true;
          if (watch != null) {
            watch.close();
          }
        });
  }
}
