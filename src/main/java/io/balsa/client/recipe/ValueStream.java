package io.balsa.client.recipe;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.BadValues;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Watches;
import io.balsa.net.ForeignText;
import io.vertx.core.streams.ReadStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the good states of a typed value. A slow reader gets only the newest.
 *
 * <p>If the first state is bad, the stream waits. Delivering the defaults would start an instance
 * with settings that nobody has chosen, and a failure would end its embedded member, which the
 * operator needs to correct the value.
 */
final class ValueStream<T> extends LazyStream<T, T, ReadStream<T>> {
  private static final Logger LOG = LoggerFactory.getLogger(ValueStream.class);

  private final ValueFormat<T> format;
  private final MirrorStream mirror;
  private final BadValues badValues;
  // These fields are confined to the scheduler.
  private boolean hasValue;
  private boolean isBad;
  private String lastWarning; // Null if the value has none.

  ValueStream(Watches watches, ValueFormat<T> format) {
    super(watches.channel().context().schedulerOfCaller());
    this.format = format;
    this.mirror = watches.pollingMirror(WatchOptions.ofKey(format.key()), () -> hasValue);
    this.badValues = watches.badValues();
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
        .exceptionHandler(this::finish)
        .endHandler(none -> finish(null))
        .handler(guarded(this::changed, this::finish));
    mirror
        .synced()
        .onSuccess(
            guarded(
                none -> {
                  if (!hasValue && !isBad && !isOver) {
                    report(null);
                  }
                },
                this::finish));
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
      isBad = true;
      badValues.add(this, format.key());
      LOG.warn(
          "{}; correct the key with balsa put, or restore its defaults with balsa del key=\"{}\" reason=\"{}\"",
          hasValue ? "keeping the last good value" : "waiting for a good value",
          ForeignText.of(format.key()),
          ForeignText.of(bad.getMessage()));
      return;
    }
    if (isBad) {
      badValues.remove(this);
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

  private void finish(Throwable failure) {
    isOver = true;
    badValues.remove(this);
    end(failure);
    mirror.close();
  }

  @Override
  protected void abort(Throwable failure) {
    finish(failure);
  }

  @Override
  protected void stop() {
    detach();
    mirror.close();
    scheduler.later(() -> badValues.remove(this)); // After a report that is under way.
  }
}
