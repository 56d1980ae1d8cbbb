package io.balsa.client.recipe;

import io.balsa.client.Change;
import io.balsa.client.MirrorStream;
import io.balsa.client.ValueChange;
import io.balsa.client.ValueChangeStream;
import io.balsa.client.ValueEntry;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Decodes the events of a mirror as changes of typed values. It takes one event at a time, and
 * decodes one slice of that event when the reader has taken the slice before. A slow reader
 * therefore holds back the mirror, and a large event does not block an event loop.
 */
final class EntryStream<T> extends LazyStream<ValueChange<T>, ValueChange<T>, ValueChangeStream<T>>
    implements ValueChangeStream<T> {
  private static final int SLICE_CHANGES = 250;

  private final ClientContext clientContext;
  private final EntryFormat<T> format;
  private final Executor decoder;
  private final MirrorStream mirror;
  private final ValueProblems problems;
  private final Promise<Void> synced = Promise.promise();
  // These fields are confined to the scheduler.
  private boolean hasEvent; // Whether the reader has yet to take some of the mirror's last event.
  private boolean isMirrorSynced;

  EntryStream(Watches watches, EntryFormat<T> format, Executor decoder) {
    super(watches.channel().context().schedulerOfCaller());
    this.clientContext = watches.channel().context();
    this.format = format;
    this.decoder = decoder;
    this.mirror = watches.persistentMirror(WatchOptions.ofPrefix(format.prefix()));
    this.problems = new ValueProblems(watches.badValues(), scheduler, format.prefix());
  }

  @Override
  protected ValueChangeStream<T> self() {
    return this;
  }

  @Override
  protected ValueChange<T> deliver(ValueChange<T> change) {
    return change;
  }

  @Override
  public Future<Void> synced() {
    return clientContext.toCaller(synced.future());
  }

  @Override
  protected void start() {
    mirror
        .pause()
        .exceptionHandler(this::finish)
        .endHandler(_ -> finish(null))
        .handler(guarded(event -> decodeFrom(event.changes(), 0), this::finish))
        .fetch(1);
    mirror
        .synced()
        .onSuccess(
            _ -> {
              isMirrorSynced = true;
              completeSynced();
            });
  }

  private void completeSynced() {
    if (isMirrorSynced && !hasEvent) {
      synced.tryComplete();
    }
  }

  private void decodeFrom(List<Change> changes, int from) {
    if (isOver) {
      return;
    }
    hasEvent = from < changes.size();
    if (!hasEvent) {
      completeSynced();
      mirror.fetch(1);
      return;
    }
    int end = Math.min(from + SLICE_CHANGES, changes.size());
    List<Change> slice = changes.subList(from, end);
    Runnable next = () -> decodeFrom(changes, end);
    Decoding.run(
        scheduler,
        decoder,
        () -> slice.stream().map(this::decode).toList(),
        (reports, failure) -> report(reports, failure, next));
  }

  /** Runs the type's constructor, on any thread. Returns the step that reports the result. */
  private Runnable decode(Change change) {
    String key = change.item().keyText();
    String name = format.nameOf(change.item()).orElse(null);
    if (name == null) {
      return change.isDelete() ? () -> {} : () -> problems.unnamed(key);
    }
    if (change.isDelete()) {
      return () -> reportGood(key, new ValueChange.Removal<>(name), null);
    }
    return switch (format.decode(name, change.item())) {
      case ValueEntry.Bad<T> bad -> () -> reportBad(key, bad);
      case ValueEntry.Good<T> good -> {
        String warning = format.warning(change.item()).orElse(null);
        yield () -> reportGood(key, good, warning);
      }
    };
  }

  private void report(List<Runnable> reports, Throwable failure, Runnable next) {
    if (failure != null) {
      finish(failure.getCause());
      return;
    }
    for (Runnable report : reports) {
      if (isOver) { // The reader may end the stream at any change.
        return;
      }
      report.run();
    }
    // Netty runs a chain of tasks for up to a second before it turns to its sockets and timers.
    whenTaken(reports.size() < SLICE_CHANGES ? next : () -> scheduler.forSteps().after(1, next));
  }

  private void reportGood(String key, ValueChange<T> change, String warning) {
    problems.good(key, warning);
    add(change);
  }

  private void reportBad(String key, ValueEntry.Bad<T> bad) {
    problems.bad(key, "reporting a bad value to its observer", bad.reason());
    add(bad);
  }

  private void finish(Throwable failure) {
    isOver = true;
    problems.clear();
    synced.tryFail(failure == null ? clientContext.closedError() : failure);
    end(failure);
    mirror.close();
  }

  @Override
  protected void abort(Throwable failure) {
    finish(failure);
  }

  @Override
  protected void stop() {
    synced.tryFail(ClientErrors.streamClosed()); // Dropped changes must not count as delivered.
    detach();
    mirror.close();
    scheduler.later(() -> finish(null));
  }
}
