package io.balsa.client.recipe;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.MirrorStream;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.LazyStream;
import io.balsa.client.watch.Watches;
import io.vertx.core.streams.ReadStream;
import java.util.concurrent.Executor;

/**
 * Streams the good states of a typed value. A slow reader gets only the newest.
 *
 * <p>If the first state is bad, the stream waits. Delivering the defaults would start an instance
 * with settings that nobody has chosen, and a failure would end its embedded member, which the
 * operator needs to correct the value.
 */
final class ValueStream<T> extends LazyStream<T, T, ReadStream<T>> {
  private final ValueFormat<T> format;
  private final MirrorStream mirror;
  private final ValueProblems problems;
  private final Executor decoder; // Null if the scheduler decodes every state.
  // These fields are confined to the scheduler.
  private boolean hasValue;
  private boolean isDecoding; // The mirror is paused while the decoder has a state.

  ValueStream(Watches watches, ValueFormat<T> format, Executor decoder) {
    super(watches.channel().context().schedulerOfCaller());
    this.format = format;
    this.decoder = decoder;
    this.mirror = watches.pollingMirror(WatchOptions.ofKey(format.key()), () -> hasValue);
    this.problems = new ValueProblems(watches.badValues(), scheduler, format.key());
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
                  if (!hasValue && !problems.hasBadValue() && !isDecoding && !isOver) {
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
    if (decoder == null) {
      decode(stored).run();
      return;
    }
    isDecoding = true;
    mirror.pause();
    Decoding.run(scheduler, decoder, () -> decode(stored), this::resume);
  }

  private void resume(Runnable report, Throwable failure) {
    if (!isDecoding || isOver) {
      return;
    }
    isDecoding = false;
    if (failure == null) {
      report.run();
      mirror.resume();
    } else {
      finish(failure.getCause());
    }
  }

  /** Runs the type's constructor, on any thread. Returns the step that reports the result. */
  private Runnable decode(KeyValue stored) {
    try {
      T value = format.decode(stored);
      String warning = format.warning(stored).orElse(null);
      return () -> reportGood(value, warning);
    } catch (RefusedException bad) {
      return () -> reportBad(bad);
    }
  }

  private void reportBad(RefusedException bad) {
    String effect = hasValue ? "keeping the last good value" : "waiting for a good value";
    problems.bad(format.key(), effect, bad.getMessage());
  }

  private void reportGood(T value, String warning) {
    hasValue = true;
    problems.good(format.key(), warning);
    clear();
    add(value);
  }

  private void finish(Throwable failure) {
    isOver = true;
    problems.clear();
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
    scheduler.later( // After a report that is under way.
        () -> {
          isDecoding = false;
          problems.clear();
        });
  }
}
