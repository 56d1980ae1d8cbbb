package io.balsa.client.watch;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.Txn;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reads a range, then watches it, and reads it again when the watch has lost changes. Each step
 * waits until the reader has taken the events of the last one. Confined to the scheduler of the
 * reader, except for the methods of {@link MirrorStream}.
 */
final class RangeMirror extends LazyStream<WatchEvent, WatchEvent, MirrorStream>
    implements MirrorStream {
  private static final long NOW = 0;

  private final Channel channel;
  private final WatchOptions options;
  private final BooleanSupplier isPersistent;
  private final boolean canPoll;
  private final boolean wasClientOpen;
  private final StreamRecovery recovery;
  private final KnownKeys known = new KnownKeys();
  private final Promise<Void> synced = Promise.promise();
  private PageReader pages;
  private ResumingWatch watch; // Null while there is none.
  // The revision at which the range is read. After an interruption, it is the revision of the
  // reader's copy. If the history is intact, the read then finds no difference, and the next watch
  // delivers each change that was missed.
  private long readRevision = NOW;
  private boolean isCurrent; // As the handler was told.
  private Handler<Boolean> currentHandler;
  private volatile boolean isClosed;

  /**
   * Creates a mirror that starts when it gets a handler.
   *
   * @param isPersistent whether to outlast refusals even with an exception handler
   * @param canPoll whether to read the range again and again while no member has room for a watch
   */
  RangeMirror(
      Watches watches, WatchOptions options, BooleanSupplier isPersistent, boolean canPoll) {
    super(watches.channel().context().schedulerOfCaller());
    this.channel = watches.channel();
    this.options = options;
    this.isPersistent = isPersistent;
    this.canPoll = canPoll;
    this.wasClientOpen = !channel.context().isClosed();
    Buffer keys = options.getKey() == null ? prefix() : options.getKey();
    this.recovery =
        new StreamRecovery(watches, scheduler, "mirror", keys.toString(), () -> !isOver);
  }

  private Buffer prefix() {
    return options.getPrefix() == null ? Buffer.buffer() : options.getPrefix();
  }

  @Override
  protected MirrorStream self() {
    return this;
  }

  @Override
  protected void start() {
    read();
  }

  @Override
  protected WatchEvent deliver(WatchEvent event) {
    return event;
  }

  // ---- Reading

  private void read() {
    RangeOptions range = new RangeOptions().setPrefix(prefix());
    pages = new PageReader(channel, range.setRevision(readRevision));
    known.rewind();
    readPage();
  }

  private void readPage() {
    Outage.retry(
            channel,
            Outage.limitMillis(options),
            () -> options.getKey() == null ? pages.next() : readKey(),
            () -> !isOver)
        .onSuccess(guarded(this::report, this::finish))
        .onFailure(this::failed);
  }

  private Future<RangeResult> readKey() {
    if (readRevision != NOW) {
      return channel
          .send(LinkCalls.get(options.getKey(), new GetOptions().setRevision(readRevision)))
          .map(item -> item == null ? List.<KeyValue>of() : List.of(item))
          .map(items -> new RangeResult(readRevision, items.size(), items, null));
    }
    Operation get =
        new Operation("get", options.getKey(), null, null, null, RangeOptions.LIMIT, null);
    return channel
        .send(LinkCalls.txn(new Txn().then(get)))
        .map(
            read -> {
              List<KeyValue> items = read.results().get(0).items();
              return new RangeResult(read.revision(), items.size(), items, null);
            });
  }

  private void report(RangeResult page) {
    if (isOver) {
      return;
    }
    List<Change> changes = known.compare(page);
    if (!changes.isEmpty()) {
      add(new WatchEvent(page.revision(), changes));
    }
    if (!isOver && !isClosed) { // A close drops the page, which must not count as delivered.
      whenTaken(page.next() == null ? () -> watch(page.revision() + 1) : this::readPage);
    }
  }

  private void closePages() {
    if (pages != null) {
      pages.close();
    }
  }

  // ---- Watching

  private void watch(long from) {
    boolean mayHaveBacklog = readRevision != NOW;
    readRevision = from - 1;
    recovery
        .open(new WatchOptions(options).setFrom(from), canPoll)
        .onSuccess(opened -> opened(opened, mayHaveBacklog))
        .onFailure(this::failed);
    synced.tryComplete(); // Last, because a listener on a virtual thread may await a change.
  }

  private void opened(ResumingWatch opened, boolean mayHaveBacklog) {
    if (isOver) {
      opened.close();
      return;
    }
    watch = opened;
    watch
        .exceptionHandler(this::watchFailed)
        .endHandler(
            none -> {
              if (watch == opened) { // Else the range is read again.
                finish(null);
              }
            })
        .handler(guarded(this::changed, this::finish));
    if (!mayHaveBacklog) {
      opened.assumeNoBacklog();
    }
    opened.onState(this::tellCurrent);
    tellCurrent();
  }

  private void changed(WatchEvent event) {
    WatchStream source = watch;
    known.apply(event);
    add(event);
    if (!isEmpty()) {
      source.pause();
      whenTaken(
          () -> {
            source.resume();
            tellCurrent();
          });
    }
    tellCurrent();
  }

  /** Once current, it stays so while further events wait: a busy mirror must not flicker. */
  private void tellCurrent() {
    boolean is = !isOver && watch != null && watch.isCurrent() && (isCurrent || isEmpty());
    if (is != isCurrent && currentHandler != null && !isClosed) {
      isCurrent = is;
      scheduler.dispatch(is, currentHandler);
    }
  }

  @Override
  public MirrorStream currentHandler(Handler<Boolean> handler) {
    scheduler.later(
        () -> {
          currentHandler = handler;
          isCurrent = false;
          tellCurrent();
        });
    return this;
  }

  /** A revision that is too large for an event is made up for by reading the range. */
  private void watchFailed(Throwable failure) {
    if (ClientErrors.isTooLarge(failure)) {
      readRevision = NOW;
      readAgain();
    } else {
      readRevision = watch.resumeFrom() - 1;
      failed(failure);
    }
  }

  private void failed(Throwable failure) {
    if (ClientErrors.isCompacted(failure)
        || ClientErrors.is(failure, ErrorKinds.FUTURE_REVISION)
        || failure instanceof WatchRefusedException) {
      readRevision = NOW;
      readAgain();
    } else if (failure instanceof UncertainHistoryException) {
      readAgain();
    } else if (StreamRecovery.isRefusal(failure) && outlastsRefusals()) {
      closeWatch();
      recovery.retryAfterRefusal(failure, this::readAgain);
    } else {
      finish(failure);
    }
  }

  /** A refused first load fails, because it points to a wrong setting. */
  private boolean outlastsRefusals() {
    return synced.future().succeeded()
        && !isReaderGone()
        && (isPersistent.getAsBoolean()
            || (!hasExceptionHandler() && Outage.limitMillis(options) == Outage.ENDLESS));
  }

  private void readAgain() {
    closeWatch();
    if (!isOver) {
      whenTaken(this::read);
    }
  }

  private void closeWatch() {
    if (watch != null) {
      watch.close();
      watch = null;
      tellCurrent();
    }
  }

  // ---- The end

  private void finish(Throwable failure) {
    if (isOver) {
      return;
    }
    isOver = true;
    closePages();
    if (watch != null) {
      watch.close();
    }
    tellCurrent();
    boolean isCut = channel.context().isClosed();
    synced.tryFail(failure == null || isCut ? channel.context().closedError() : failure);
    end(isCut && wasClientOpen ? channel.context().failure() : failure);
  }

  @Override
  protected void abort(Throwable failure) {
    finish(failure);
  }

  @Override
  protected void stop() {
    close();
  }

  @Override
  public Future<Void> close() {
    isClosed = true;
    detach();
    Promise<Void> closed = ClientContext.promise();
    scheduler.later(
        () -> {
          isOver = true;
          closePages();
          synced.tryFail(ClientErrors.streamClosed());
          (watch == null ? Future.<Void>succeededFuture() : watch.close()).onComplete(closed);
        });
    return AwaitableFuture.ifVirtual(closed.future());
  }

  @Override
  public Future<Void> synced() {
    return channel.context().toCaller(synced.future());
  }
}
