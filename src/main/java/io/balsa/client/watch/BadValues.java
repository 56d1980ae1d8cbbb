package io.balsa.client.watch;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which observers of a client and its sessions cannot read their typed value, for the gauges
 * and for an embedded member's warning. This class is thread-safe.
 */
public final class BadValues {
  private final Map<Object, String> keyOfObserver = new ConcurrentHashMap<>();

  /** Counts the key as bad until the observer is {@linkplain #remove removed}. */
  public void add(Object observer, String key) {
    keyOfObserver.put(observer, key);
  }

  /** Forgets an observer that has ended, or has read a good value. */
  public void remove(Object observer) {
    keyOfObserver.remove(observer);
  }

  /** Returns a sorted snapshot of the keys. */
  public Set<String> keys() {
    return Collections.unmodifiableSet(new TreeSet<>(keyOfObserver.values()));
  }
}
