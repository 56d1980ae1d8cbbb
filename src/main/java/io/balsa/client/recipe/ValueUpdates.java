package io.balsa.client.recipe;

import io.balsa.client.lease.CommandSession;
import io.balsa.client.link.Channel;
import io.balsa.client.lock.Locks;
import java.util.HashMap;
import java.util.Map;

/** Holds what the updates of all typed values of one client share. */
public final class ValueUpdates {
  final Channel channel;
  final Locks locks;
  final CommandSession session;
  private final Map<String, UpdateBatcher> batchers = new HashMap<>(); // By key, while in use.

  public ValueUpdates(Channel channel, Locks locks, CommandSession session) {
    this.channel = channel;
    this.locks = locks;
    this.session = session;
  }

  long updateMillis() {
    return 2 * session.timeoutMillis();
  }

  /**
   * Returns the queue of a key's updates. Call this on the scheduler, and add an update at once.
   */
  UpdateBatcher of(String key) {
    return batchers.computeIfAbsent(
        key, _ -> new UpdateBatcher(this, key, () -> batchers.remove(key)));
  }
}
