package io.balsa.clustering;

import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;

/** Vert.x's counter, as Balsa's. Any thread. */
record SharedCounter(io.balsa.client.Counter counter, Caller caller) implements Counter {
  @Override
  public Future<Long> get() {
    return caller.call(counter::get);
  }

  @Override
  public Future<Long> incrementAndGet() {
    return addAndGet(1);
  }

  @Override
  public Future<Long> getAndIncrement() {
    return getAndAdd(1);
  }

  @Override
  public Future<Long> decrementAndGet() {
    return addAndGet(-1);
  }

  @Override
  public Future<Long> addAndGet(long delta) {
    return caller.call(() -> counter.add(delta));
  }

  @Override
  public Future<Long> getAndAdd(long delta) {
    return caller.call(() -> counter.add(delta).map(sum -> sum - delta));
  }

  @Override
  public Future<Boolean> compareAndSet(long expected, long value) {
    return caller.call(() -> counter.compareAndSet(expected, value));
  }
}
