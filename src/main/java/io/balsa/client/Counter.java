package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A distributed atomic counter, a signed 64-bit integer. It is stored in its key as decimal text;
 * calls are refused as {@code not-a-number} while the key has any other value. Each change writes
 * the key without a lease, so a counter never expires.
 */
@VertxGen
public interface Counter {
  /** Reads the current value with linearizable consistency. */
  Future<Long> get();

  /** Atomically adds one, and returns the new value; see {@link #add}. */
  default Future<Long> increment() {
    return add(1);
  }

  /**
   * Atomically adds a delta, which may be negative, and returns the new value. Refused as {@code
   * counter-overflow} if the sum overflows.
   *
   * <p>Additions that a client makes while a write is in flight are combined into the next write.
   * Up to 10,000 are queued; further ones are refused as {@code too-many-requests}. If a write's
   * outcome is unknown, all its additions fail with an {@link OutcomeUnknownException}; see {@link
   * BalsaClient#exactlyOnce}.
   */
  Future<Long> add(long delta);

  /**
   * Atomically sets the value if it equals {@code expected}, and returns whether it did. Refused as
   * {@code timeout} if concurrent updates keep conflicting until the deadline.
   */
  Future<Boolean> compareAndSet(long expected, long value);
}
