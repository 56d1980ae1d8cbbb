package io.balsa.client.recipe;

import io.balsa.client.Counter;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Channel;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/**
 * Creates a client's distributed counters and countdown latches, each of which is a number stored
 * in one key. Concurrent additions to the same key are batched. The factory methods are
 * thread-safe.
 */
public final class Numbers {
  private final LatchWaits latchWaits;
  private final Channel channel;
  // Confined to the scheduler.
  private final Map<String, AdditionBatcher> additions = new HashMap<>();

  public Numbers(Watches watches) {
    this.latchWaits = new LatchWaits(watches);
    this.channel = watches.channel();
  }

  /** Returns the counter that is stored in the given key. */
  public Counter counter(String key) {
    return new KeyCounter(this, new NumberKey(channel, key, false));
  }

  /** Returns the latch that is stored in the given key. */
  public KeyLatch latch(String key) {
    return new KeyLatch(this, latchWaits, new NumberKey(channel, key, true));
  }

  /** Ends all waits for latches, because the client is closed. Call this on the scheduler. */
  public void cut() {
    latchWaits.cut();
  }

  /** Adds to a number, and returns the new value. */
  Future<Long> add(NumberKey number, long delta) {
    Deadline deadline = channel.writeDeadline();
    return channel
        .context()
        .call(
            () ->
                additions
                    .computeIfAbsent(
                        number.key(),
                        key -> new AdditionBatcher(number, () -> additions.remove(key)))
                    .add(delta, deadline));
  }
}
