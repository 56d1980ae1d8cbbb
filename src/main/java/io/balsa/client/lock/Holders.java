package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import io.balsa.data.HolderLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks which keys in a lock's queue hold the lock and which are waiting, as keys are created and
 * deleted. Read locks and semaphores can have several holders; {@link HolderLimit} defines the
 * rule. Each change takes constant time.
 */
public final class Holders {
  // These two maps give each key's holder limit, by the key's name.
  private final Map<String, Integer> holding = new HashMap<>();
  private final Map<String, Integer> waiting = new LinkedHashMap<>();
  private final TreeMap<Integer, Integer> holdersByLimit = new TreeMap<>();

  /** Starts from the given queue, which has the oldest key first. */
  public Holders(List<KeyValue> queue) {
    queue.forEach(key -> add(key.keyText()));
  }

  /** Returns how many keys hold the lock. They are the oldest keys of the queue. */
  public int count() {
    return holding.size();
  }

  boolean holds(String name) {
    return holding.containsKey(name);
  }

  boolean contains(String name) {
    return holds(name) || waiting.containsKey(name);
  }

  /** Returns how many more keys with the given limit would acquire the lock without waiting. */
  int room(int limit) {
    return waiting.isEmpty() ? free(limit) : 0;
  }

  private int free(int limit) {
    int lowest = holding.isEmpty() ? limit : Math.min(limit, holdersByLimit.firstKey());
    return Math.max(0, lowest - holding.size());
  }

  /** Records that a key was put, and returns the keys that become holders as a result. */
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

  /** Records that a key was deleted, and returns the keys that become holders as a result. */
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
