package io.balsa.client.watch;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.Txn;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a range, then watches it, and reads it again when the watch has lost changes. Each step
 * waits until the reader has taken the events of the last one. Confined to the scheduler of the
 * reader, except for the methods of {@link MirrorStream}.
 */
final class RangeMirror extends LazyStream<WatchEvent, WatchEvent, MirrorStream>
    implements MirrorStream {
  private static final Logger LOG = LoggerFactory.getLogger(RangeMirror.class);

  private final Watches watches;
  private final Channel channel;
  private final WatchOptions options;
  private final KnownKeys known = new KnownKeys();
  private final Promise<Void> synced = Promise.promise();
  private Runnable nextStep; // Null unless it waits for the reader.
  private PageReader pages;
  private ResumingWatch watch; // Null while there is none.
  private boolean isUnwatched; // An attempt to watch what was read has failed.
  private boolean isCurrent; // As the handler was told.
  private Handler<Boolean> currentHandler;
  private volatile boolean isClosed;

  RangeMirror(Watches watches, WatchOptions options) {
    super(watches.channel().context().schedulerOfCaller());
    this.watches = watches;
    this.channel = watches.channel();
    this.options = options;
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
    if (nextStep != null && isEmpty()) {
      Runnable step = nextStep;
      nextStep = null;
      scheduler.later(() -> step.run()); // After the handler.
    }
    return event;
  }

  private void whenTaken(Runnable step) {
    if (isEmpty()) {
      step.run();
    } else {
      nextStep = step;
    }
  }

  // ---- Reading

  private void read() {
    Buffer prefix = options.getPrefix() == null ? Buffer.buffer() : options.getPrefix();
    pages =
        new PageReader(
            channel, new RangeOptions().setPrefix(prefix).setLimit(RangeOptions.LIMIT_MAX));
    known.rewind();
    readPage();
  }

  private void readPage() {
    Outage.retry(
            channel,
            outageMillis(),
            () -> options.getKey() == null ? pages.next() : readKey(),
            () -> !isOver)
        .onSuccess(guarded(this::report, this::finish))
        .onFailure(this::failed);
  }

  /** Before it is synced, the reader knows that it has no copy: the cluster may yet be forming. */
  private long outageMillis() {
    boolean isHeard = hasExceptionHandler() && synced.future().isComplete();
    return isHeard || options.getOutageMillis() != Outage.USUAL
        ? options.getOutageMillis()
        : Outage.ENDLESS;
  }

  private Future<RangeResult> readKey() {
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
    whenTaken(page.next() == null ? () -> watch(page.revision() + 1) : this::readPage);
  }

  // ---- Watching

  private void watch(long from) {
    synced.tryComplete();
    WatchOptions rest = new WatchOptions(options).setFrom(from).setOutageMillis(outageMillis());
    isUnwatched = false;
    Outage.retry(
            channel,
            outageMillis(),
            () -> watches.resuming(rest, reason -> {}).onFailure(this::notOpened),
            () -> !isOver)
        .onSuccess(this::opened)
        .onFailure(this::failed);
  }

  private void notOpened(Throwable failure) {
    if (!isUnwatched && ClientErrors.isTemporary(failure)) {
      isUnwatched = true;
      LOG.warn("no member serves a mirror, trying again reason=\"{}\"", failure.getMessage());
    }
  }

  private void opened(ResumingWatch opened) {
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
    if (isUnwatched) {
      LOG.info("mirror resumed");
    } else {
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
      readAgain();
    } else {
      failed(failure);
    }
  }

  private void failed(Throwable failure) {
    if (ClientErrors.is(failure, ErrorKinds.FUTURE_REVISION)
        || (watch != null && watch.isRestored())) {
      known.distrust();
    } else if (!ClientErrors.isCompacted(failure)) {
      finish(failure);
      return;
    }
    readAgain();
  }

  private void readAgain() {
    if (watch != null) {
      watch.close();
      watch = null;
      tellCurrent();
    }
    if (!isOver) {
      whenTaken(this::read);
    }
  }

  // ---- The end

  private void finish(Throwable failure) {
    if (isOver) {
      return;
    }
    isOver = true;
    if (watch != null) {
      watch.close();
    }
    tellCurrent();
    boolean isCut = channel.context().isClosed();
    synced.tryFail(failure == null || isCut ? channel.context().closedError() : failure);
    end(isCut ? channel.context().failure() : failure);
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
          synced.tryFail(ClientErrors.streamClosed());
          (watch == null ? Future.<Void>succeededFuture() : watch.close()).onComplete(closed);
        });
    return closed.future();
  }

  @Override
  public Future<Void> synced() {
    return channel.context().toCaller(synced.future());
  }
}
