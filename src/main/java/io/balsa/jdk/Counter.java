package io.balsa.jdk;

import java.util.concurrent.CompletionStage;

/**
 * An atomic, signed 64-bit counter. An addition that would overflow is refused as {@code
 * counter-overflow}. For additions whose outcome survives a failover, get the counter from {@link
 * BalsaStore#exactlyOnce}.
 */
public class Counter {
  private final Loop loop;
  private final io.balsa.client.Counter counter;

  Counter(Loop loop, io.balsa.client.Counter counter) {
    this.loop = loop;
    this.counter = counter;
  }

  /** Reads the value. */
  public long get() {
    return loop.read(counter::get).get();
  }

  /** The non-blocking twin of {@link #get()}. */
  public CompletionStage<Long> getAsync() {
    return loop.read(counter::get).stage();
  }

  /** Adds one, and returns the new value. */
  public long increment() {
    return loop.write(counter::increment).get();
  }

  /** The non-blocking twin of {@link #increment()}. */
  public CompletionStage<Long> incrementAsync() {
    return loop.write(counter::increment).stage();
  }

  /** Adds a number, which may be negative, and returns the new value. */
  public long add(long delta) {
    return loop.write(() -> counter.add(delta)).get();
  }

  /** The non-blocking twin of {@link #add(long)}. */
  public CompletionStage<Long> addAsync(long delta) {
    return loop.write(() -> counter.add(delta)).stage();
  }

  /** Sets the value if it is the expected one, and returns whether it was. */
  public boolean compareAndSet(long expected, long value) {
    return loop.write(() -> counter.compareAndSet(expected, value)).get();
  }

  /** The non-blocking twin of {@link #compareAndSet(long, long)}. */
  public CompletionStage<Boolean> compareAndSetAsync(long expected, long value) {
    return loop.write(() -> counter.compareAndSet(expected, value)).stage();
  }
}
