package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Applies the {@link HolderLimit} to a queue that changes, in constant time for each change. */
final class Holders {
  // The limits, by the names of the keys.
  private final Map<String, Integer> holding = new HashMap<>();
  private final Map<String, Integer> waiting = new LinkedHashMap<>();
  private final TreeMap<Integer, Integer> holdersByLimit = new TreeMap<>();

  /** Of these keys; the oldest is first. */
  Holders(List<KeyValue> queue) {
    queue.forEach(key -> add(key.keyText()));
  }

  int count() {
    return holding.size();
  }

  boolean holds(String name) {
    return holding.containsKey(name);
  }

  boolean contains(String name) {
    return holds(name) || waiting.containsKey(name);
  }

  /** How many further keys with this limit would hold. */
  int room(int limit) {
    return waiting.isEmpty() ? free(limit) : 0;
  }

  private int free(int limit) {
    int lowest = holding.isEmpty() ? limit : Math.min(limit, holdersByLimit.firstKey());
    return Math.max(0, lowest - holding.size());
  }

  /** A key was put. Returns the keys that hold because of that. */
  List<String> add(String name) {
    if (!contains(name)) {
      waiting.put(name, HolderLimit.of(name));
      String writer = HolderLimit.markedBy(name);
      if (release(writer)) {
        hold(writer, HolderLimit.READERS);
      }
    }
    return advance();
  }

  /** A key was deleted. Returns the keys that hold because of that. */
  List<String> remove(String name) {
    waiting.remove(name);
    release(name);
    return advance();
  }

  private List<String> advance() {
    List<String> names = new ArrayList<>();
    while (!waiting.isEmpty()) {
      String next = waiting.keySet().iterator().next();
      if (free(waiting.get(next)) == 0) {
        break;
      }
      hold(next, waiting.remove(next));
      names.add(next);
    }
    return names;
  }

  private void hold(String name, int limit) {
    holding.put(name, limit);
    holdersByLimit.merge(limit, 1, Integer::sum);
  }

  private boolean release(String name) {
    Integer limit = holding.remove(name);
    if (limit != null) {
      holdersByLimit.compute(limit, (same, count) -> count == 1 ? null : count - 1);
    }
    return limit != null;
  }
}
