package io.balsa.jdk;

import java.util.concurrent.CompletionStage;

/**
 * An atomic, signed 64-bit counter. An addition that would overflow is refused as {@code
 * counter-overflow}. For additions that are safely retried across a failover, get the counter from
 * {@link BalsaStore#exactlyOnce}.
 */
public class Counter {
  private final Loop loop;
  private final io.balsa.client.Counter counter;
  private final long writeMillis;

  Counter(Loop loop, io.balsa.client.Counter counter, long writeMillis) {
    this.loop = loop;
    this.counter = counter;
    this.writeMillis = writeMillis;
  }

  /** Reads the value. */
  public long get() {
    return loop.read(counter::get).get();
  }

  /** Asynchronous variant of {@link #get()}. */
  public CompletionStage<Long> getAsync() {
    return loop.read(counter::get).stage();
  }

  /** Atomically increments the value, and returns the new value. */
  public long increment() {
    return loop.write(writeMillis, counter::increment).get();
  }

  /** Asynchronous variant of {@link #increment()}. */
  public CompletionStage<Long> incrementAsync() {
    return loop.write(writeMillis, counter::increment).stage();
  }

  /** Atomically adds a delta, which may be negative, and returns the new value. */
  public long add(long delta) {
    return loop.write(writeMillis, () -> counter.add(delta)).get();
  }

  /** Asynchronous variant of {@link #add(long)}. */
  public CompletionStage<Long> addAsync(long delta) {
    return loop.write(writeMillis, () -> counter.add(delta)).stage();
  }

  /** Atomically sets the value if it equals {@code expected}, and returns whether it did. */
  public boolean compareAndSet(long expected, long value) {
    return loop.write(writeMillis, () -> counter.compareAndSet(expected, value)).get();
  }

  /** Asynchronous variant of {@link #compareAndSet(long, long)}. */
  public CompletionStage<Boolean> compareAndSetAsync(long expected, long value) {
    return loop.write(writeMillis, () -> counter.compareAndSet(expected, value)).stage();
  }
}
