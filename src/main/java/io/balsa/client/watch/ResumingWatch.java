package io.balsa.client.watch;

import io.balsa.client.Condition;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch that survives the end of a watch of its link: it opens another one where the last ended,
 * until its {@link Outage} is too long.
 *
 * <p>It does so only after all events of the last one are read. So the unread events never exceed
 * what one watch may send without credit. Confined to the scheduler of the reader, except for the
 * methods of {@link WatchStream}.
 */
final class ResumingWatch extends BufferedStream<ResumingWatch.Unread, WatchEvent, WatchStream>
    implements WatchStream {
  private static final Logger LOG = LoggerFactory.getLogger(ResumingWatch.class);
  // Bytes read before credit is returned, while there are more events to read.
  private static final long CREDIT_BYTES = 16 << 10;
  // A member that has all revisions before the first requested one reports it at once.
  private static final long SILENCE_MILLIS = 100;

  record Unread(LinkWatch source, WatchEvent event, long bytes) {}

  private final ClientContext clientContext;
  private final Link link;
  private final WatchOptions options;
  private final boolean needsOneHistory;
  private final PollingFallback polling; // Null unless the reader can poll instead.
  private final Consumer<String> onLoss;
  private final Consumer<ResumingWatch> over;
  private final Backoff backoff = Backoff.ofFailures();
  private final Promise<WatchStream> ready = Promise.promise();
  private volatile long resumeFrom;
  private LinkWatch current; // Null between two watches and after the end.
  private long next; // The first revision not received yet.
  private String whyLost; // The last reason why no member serves it; null while one does.
  private Scheduler.Pending outageTimer = Scheduler.Pending.NONE;
  private Runnable onState = () -> {};
  private boolean isOutageLogged;
  private boolean reopensWhenRead;
  private boolean isHistoryUncertain;
  private boolean isOver;

  /**
   * A watch that is not open yet.
   *
   * @param needsOneHistory whether to fail with an {@link UncertainHistoryException} instead of
   *     resuming, if no member could be reached
   * @param polling if not null, the watch fails with a {@link WatchRefusedException} instead of
   *     retrying when the members have no room for it
   * @param over called once when the stream has ended, on its context
   */
  ResumingWatch(
      Channel channel,
      Scheduler scheduler,
      WatchOptions options,
      boolean needsOneHistory,
      PollingFallback polling,
      Consumer<String> onLoss,
      Consumer<ResumingWatch> over) {
    super(scheduler);
    this.clientContext = channel.context();
    this.link = channel.link();
    this.options = options;
    this.needsOneHistory = needsOneHistory;
    this.polling = polling;
    this.onLoss = onLoss;
    this.over = over;
  }

  /**
   * Opens the watch at this revision; completes when the cluster has accepted it. On the scheduler.
   */
  Future<WatchStream> open(long from) {
    next = from;
    resumeFrom = from;
    if (isOver) {
      return Future.failedFuture(clientContext.closedError());
    }
    if (options.getOutageMillis() < 0) {
      return Future.failedFuture(
          ClientErrors.invalid(
              "outageMillis: found " + options.getOutageMillis() + ", expected 0 or more"));
    }
    if (polling != null && polling.mustPoll()) {
      long millis = polling.nextDelayMillis(scheduler.random());
      outageTimer = scheduler.after(millis, () -> fail(new WatchRefusedException()));
    } else {
      reopen();
    }
    return ready.future();
  }

  /** Ends the stream because the client is closed, without the unread events. Any thread. */
  Future<Void> cut() {
    endNow(clientContext.failure());
    return leave();
  }

  private Future<Void> leave() {
    Promise<Void> left = ClientContext.promise();
    scheduler.later(
        () -> {
          ready.tryFail(clientContext.closedError());
          finish();
          left.complete();
        });
    return left.future();
  }

  private void finish() {
    if (isOver) {
      return;
    }
    isOver = true;
    outageTimer.cancel();
    if (current != null) {
      current.close();
      current = null;
    }
    over.accept(this);
    onState.run();
  }

  private void fail(Throwable failure) {
    ready.tryFail(failure);
    end(failure);
    finish();
  }

  /** The revision of the cluster, linearizable. Needs the permission to read what is watched. */
  static Future<Long> revision(Link link, WatchOptions options) {
    Buffer seen = options.getKey() == null ? options.getPrefix() : options.getKey();
    Buffer key = seen == null || seen.length() == 0 ? Buffer.buffer("balsa") : seen;
    // A transaction without operations reads nothing, but its result has the revision.
    return link.send(LinkCalls.txn(new Txn().when(new Condition(key, "version", ">", 0L))))
        .map(TxnResult::revision);
  }

  /** Whether a member serves it, and the reader has taken the changes that it had missed. */
  boolean isCurrent() {
    return current != null && resumeFrom > current.backlogEnd;
  }

  /** The reader has just read the keys, so the watch that is open now has missed nothing. */
  void assumeNoBacklog() {
    if (current != null && current.watch != null) {
      current.backlogEnd = 0;
    }
  }

  /** Runs an action whenever {@link #isCurrent} may have changed other than by a delivery. */
  void onState(Runnable action) {
    onState = action;
  }

  private void reopen() {
    current = new LinkWatch();
    current.open();
  }

  private void reopenWhenRead(String reason) {
    if (whyLost == null) {
      onLoss.accept(reason);
    }
    whyLost = reason;
    current = null;
    reopensWhenRead = true;
    if (isEmpty()) {
      reopenSoon();
    }
    onState.run();
  }

  private void beginOutage() {
    long millis = Outage.limitMillis(options);
    if (!outageTimer.equals(Scheduler.Pending.NONE) || millis == Outage.ENDLESS) {
      return;
    }
    outageTimer = scheduler.after(millis, () -> fail(Outage.failure(millis, whyLost)));
  }

  private void endOutage() {
    whyLost = null;
    outageTimer.cancel();
    outageTimer = Scheduler.Pending.NONE;
    if (isOutageLogged) {
      isOutageLogged = false;
      LOG.info("watch resumed revision={}", next);
    }
  }

  private void notReopened(Throwable failure) {
    isHistoryUncertain |= Outage.mayHideRestart(failure);
    if (!isOutageLogged) {
      isOutageLogged = true;
      LOG.warn(
          "no member serves a watch, trying again revision={} reason=\"{}\"",
          next,
          failure.getMessage());
    }
    reopenWhenRead(failure.getMessage());
  }

  private void reopenSoon() {
    reopensWhenRead = false;
    beginOutage();
    scheduler
        .pause(backoff)
        .onSuccess(
            none -> {
              if (!isOver) {
                reopen();
              }
            });
  }

  @Override
  protected WatchEvent deliver(Unread unread) {
    boolean isLast = isEmpty();
    resumeFrom = isLast ? next : unread.event().revision() + 1;
    unread.source().giveBack(unread.bytes(), isLast);
    if (reopensWhenRead && isLast && !isOver) {
      reopenSoon();
    }
    return unread.event();
  }

  private void moveTo(long revision) {
    if (revision > next) {
      next = revision;
      backoff.reset();
      if (isEmpty()) {
        resumeFrom = next;
      }
    }
  }

  @Override
  public long resumeFrom() {
    return resumeFrom;
  }

  @Override
  public Future<Void> close() {
    detach();
    return AwaitableFuture.ifVirtual(leave());
  }

  @Override
  protected void abort(Throwable failure) {
    cut();
  }

  @Override
  protected void stop() {
    close();
  }

  @Override
  protected WatchStream self() {
    return this;
  }

  /** One watch of the link. Its events are ignored when it is not the current one any more. */
  final class LinkWatch implements Link.WatchSink {
    private Link.OpenWatch watch;
    private long readBytes;
    private long backlogEnd = Long.MAX_VALUE; // The revision of the first progress.
    private boolean isCaughtUp; // The member has all revisions before the first requested one.

    void open() {
      WatchOptions asked = new WatchOptions(options).setFrom(next).setOutageMillis(0);
      Future.succeededFuture()
          .compose(none -> link.watch(asked, this))
          .onSuccess(
              opened -> {
                watch = opened;
                if (current == this) {
                  resumed();
                } else {
                  opened.close();
                }
              })
          .onFailure(
              failure -> {
                if (current != this || yieldsToPolling(failure)) {
                  return;
                }
                if (ready.future().isComplete() && ClientErrors.isTemporary(failure)) {
                  notReopened(failure);
                } else {
                  fail(failure);
                }
              });
    }

    /** Ends the watch and returns true if its reader must poll because of this failure. */
    private boolean yieldsToPolling(Throwable failure) {
      boolean yields = polling != null && polling.takesOver(options, failure);
      if (yields) {
        fail(new WatchRefusedException());
      }
      return yields;
    }

    private void resumed() {
      endOutage();
      if (needsOneHistory && isHistoryUncertain) {
        fail(new UncertainHistoryException());
        return;
      }
      ready.tryComplete(ResumingWatch.this);
      if (!isCaughtUp) {
        scheduler.after(SILENCE_MILLIS, this::compareRevisions);
      }
    }

    /**
     * Detects a cluster that was restored to an earlier state. It would send nothing until it
     * reaches the requested revision again, and would omit all changes before. Only a linearizable
     * read distinguishes it from a member that is behind.
     */
    private void compareRevisions() {
      if (!isBehind()) {
        return;
      }
      long wanted = next;
      Retry.until(scheduler, Deadline.NEVER, failure -> isBehind(), () -> revision(link, options))
          .onSuccess(
              revision -> {
                if (isBehind() && revision < wanted - 1) {
                  fail(ClientErrors.restored(wanted, revision));
                }
              });
    }

    private boolean isBehind() {
      return current == this && !isCaughtUp;
    }

    void close() {
      if (watch != null) {
        watch.close();
      }
    }

    void giveBack(long bytes, boolean now) {
      readBytes += bytes;
      if (current == this && (now || readBytes >= CREDIT_BYTES)) {
        watch.credit(readBytes);
        readBytes = 0;
      }
    }

    @Override
    public void noMemberReached() {
      isHistoryUncertain = true;
    }

    @Override
    public void stillRefused(RefusedException refusal) {
      if (current == this) {
        yieldsToPolling(refusal);
      }
    }

    @Override
    public void changed(WatchEvent event, long bytes) {
      isCaughtUp = true;
      if (current == this) {
        moveTo(event.revision()); // A paused reader must resume at this event, not after it.
        next = Math.max(next, event.revision() + 1);
        backoff.reset();
        add(new Unread(this, event, bytes));
      }
    }

    @Override
    public void progress(long revision) {
      isCaughtUp = true;
      if (current == this) {
        backoff.reset();
        moveTo(revision + 1);
        backlogEnd = Math.min(backlogEnd, revision);
        onState.run();
      }
    }

    @Override
    public void reached(long revision) {
      isCaughtUp |= revision >= next - 1;
    }

    @Override
    public void compacted(long compactRevision) {
      if (current == this) {
        current = null;
        fail(ClientErrors.compacted(next, compactRevision));
      }
    }

    @Override
    public void slow(long resumeFrom) {
      if (current == this) {
        moveTo(resumeFrom);
        reopenWhenRead("it was read too slowly");
      }
    }

    @Override
    public void denied(RefusedException why) {
      if (current == this) {
        if (ClientErrors.needsToken(why)) {
          // With a new token if there is one; otherwise the next attempt fails.
          reopenWhenRead(why.getMessage());
        } else {
          current = null;
          fail(why);
        }
      }
    }

    @Override
    public void ended(String reason) {
      if (current == this) {
        reopenWhenRead(reason);
      }
    }
  }
}
