package io.balsa.client.recipe;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Watches;
import io.balsa.net.ForeignText;
import io.vertx.core.streams.ReadStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams the good states of a typed value. A slow reader gets only the newest. */
final class ValueStream<T> extends LazyStream<T, T, ReadStream<T>> {
  private static final Logger LOG = LoggerFactory.getLogger(ValueStream.class);

  private final ValueFormat<T> format;
  private final MirrorStream mirror;
  // These fields are confined to the scheduler.
  private boolean hasValue;
  private boolean isBad;
  private String lastWarning; // Null if the value has none.

  ValueStream(Watches watches, ValueFormat<T> format) {
    super(watches.channel().context().schedulerOfCaller());
    this.format = format;
    this.mirror = watches.pollingMirror(WatchOptions.ofKey(format.key()));
  }

  @Override
  protected ReadStream<T> self() {
    return this;
  }

  @Override
  protected T deliver(T value) {
    return value;
  }

  @Override
  protected void start() {
    mirror
        .exceptionHandler(this::fail)
        .endHandler(none -> end(null))
        .handler(guarded(this::changed, this::fail));
    mirror
        .synced()
        .onSuccess(
            guarded(
                none -> {
                  if (!hasValue && !isOver) {
                    report(null);
                  }
                },
                this::fail));
  }

  private void changed(WatchEvent event) {
    Change last = event.changes().get(event.changes().size() - 1);
    report(last.isDelete() ? null : last.item());
  }

  private void report(KeyValue stored) {
    T value;
    try {
      value = format.decode(stored);
    } catch (RefusedException bad) {
      if (!hasValue) { // Otherwise an instance would start with settings that nobody has chosen.
        throw bad;
      }
      isBad = true;
      LOG.warn("keeping the last good value reason=\"{}\"", ForeignText.of(bad.getMessage()));
      return;
    }
    if (isBad) {
      LOG.info("the value is good again key=\"{}\"", ForeignText.of(format.key()));
    }
    isBad = false;
    hasValue = true;
    logWarning(format.warning(stored).orElse(null));
    clear();
    add(value);
  }

  private void logWarning(String warning) {
    if (warning != null && !warning.equals(lastWarning)) {
      LOG.warn(
          "using a value that may have a mistake key=\"{}\" reason=\"{}\"",
          ForeignText.of(format.key()),
          ForeignText.of(warning));
    }
    lastWarning = warning;
  }

  private void fail(Throwable failure) {
    isOver = true;
    end(failure);
    mirror.close();
  }

  @Override
  protected void abort(Throwable failure) {
    fail(failure);
  }

  @Override
  protected void stop() {
    detach();
    mirror.close();
  }
}
