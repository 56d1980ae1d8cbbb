package io.balsa.client.watch;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks which typed values the observers of a client and its sessions cannot read, for the gauges
 * and for an embedded member's warning. This class is thread-safe.
 */
public final class BadValues {
  private final Map<String, Integer> observersOfKey = new ConcurrentSkipListMap<>();

  /** Counts the key as bad for one more observer. */
  public void add(String key) {
    observersOfKey.merge(key, 1, Integer::sum);
  }

  /** Undoes one {@link #add}, because its observer has ended, or has read a good value. */
  public void remove(String key) {
    observersOfKey.computeIfPresent(key, (_, observers) -> observers == 1 ? null : observers - 1);
  }

  /** Returns a sorted view of the keys. It is no copy, because event loops read it often. */
  public Set<String> keys() {
    return Collections.unmodifiableSet(observersOfKey.keySet());
  }
}
