package io.balsa.rxjava3.client;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.rx.RxStream;
import io.reactivex.rxjava3.core.Flowable;

/**
 * The watches, scans and mirrors of the RxJava {@code BalsaClient}, as lazy flowables. Each
 * subscription opens a new stream, so {@code retry} and {@code repeat} work. Disposing the
 * subscription closes its stream, at any moment and from any thread.
 *
 * <p>The flowables support backpressure, and emit on the subscriber's Vert.x context if it has one.
 * Applications need not implement this interface.
 */
public interface LazyStreams {
  /** Returns the Vert.x client that opens the streams. */
  io.balsa.client.BalsaClient getDelegate();

  /**
   * Emits the changes of a key or prefix, like {@link io.balsa.client.BalsaClient#watch}. The
   * flowable completes when the client is closed.
   *
   * <p>An established watch resumes by itself after an outage. Each subscription starts at {@link
   * WatchOptions#setFrom}, or else at the current revision. To follow the current state, also
   * across a compaction, use {@link #rxMirror}.
   */
  default Flowable<WatchEvent> rxWatchEvents(WatchOptions options) {
    return RxStream.watchFlowable(() -> getDelegate().watch(options));
  }

  /** Emits all keys with a prefix, like {@link io.balsa.client.BalsaClient#scan(String)}. */
  default Flowable<KeyValue> rxScan(String prefix) {
    return Flowable.defer(() -> RxStream.flowableOf(getDelegate().scan(prefix)));
  }

  /**
   * Emits all keys with a prefix, like {@link io.balsa.client.BalsaClient#scan(RangeOptions)}. A
   * retry starts again from the first key.
   */
  default Flowable<KeyValue> rxScan(RangeOptions options) {
    return Flowable.defer(() -> RxStream.flowableOf(getDelegate().scan(options)));
  }

  /**
   * Emits the current items of a key or prefix and then every change, like {@link
   * io.balsa.client.BalsaClient#mirror}. The flowable completes when the client is closed.
   *
   * <p>It needs no {@code retry}: after an outage, it resumes by itself and emits what has changed,
   * including deletes. Each subscription is a new mirror, which begins with all current items.
   */
  default Flowable<WatchEvent> rxMirror(WatchOptions options) {
    return Flowable.defer(() -> RxStream.flowableOf(getDelegate().mirror(options)));
  }
}
