package io.balsa.client.recipe;

import io.balsa.client.Counter;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Channel;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/** The counters and latches of one client. Any thread. */
public final class Numbers {
  private static final long UNSUPPORTED_MILLIS = 10_000;

  private final Watches watches;
  private final Channel channel;
  private final Map<String, AdditionBatcher> additions = new HashMap<>(); // On the scheduler.
  private Deadline unsupported; // Likewise. Null unless the cluster has refused to add.

  public Numbers(Watches watches) {
    this.watches = watches;
    this.channel = watches.channel();
  }

  /** The counter in this key. */
  public Counter counter(String key) {
    return new KeyCounter(this, new NumberKey(channel, key, false));
  }

  /** The latch in this key. */
  public KeyLatch latch(String key) {
    return new KeyLatch(this, watches, new NumberKey(channel, key, true));
  }

  /** Adds to a number, and gives the number after that. */
  Future<Long> add(NumberKey number, long delta) {
    Deadline deadline = channel.writeDeadline();
    return channel
        .context()
        .call(
            () ->
                additions
                    .computeIfAbsent(
                        number.key(),
                        key -> new AdditionBatcher(this, number, () -> additions.remove(key)))
                    .add(delta, deadline));
  }

  /** Whether to ask the members to add. An old cluster is asked only now and then. */
  boolean mayMembersAdd() {
    return unsupported == null || unsupported.hasPassed();
  }

  void noteUnsupported() {
    unsupported = Deadline.in(UNSUPPORTED_MILLIS, channel.scheduler());
  }
}
