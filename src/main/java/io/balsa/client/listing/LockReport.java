package io.balsa.client.listing;

import io.balsa.client.KeyValue;
import io.balsa.client.lock.Holders;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells an operator who holds one lock, and who waits for it.
 *
 * @param storedName the name as the keys spell it
 * @param holders the keys that hold the lock, oldest first; there is at least one
 * @param waiters the other keys of the queue, oldest first
 */
public record LockReport(String storedName, List<KeyValue> holders, List<KeyValue> waiters) {
  /**
   * Returns a report for each lock that has a key, sorted by name.
   *
   * @param items keys below the kind's prefix, read at one revision
   */
  public static List<LockReport> of(LockKind kind, List<KeyValue> items) {
    Map<String, List<KeyValue>> queues = new TreeMap<>();
    for (KeyValue item : items) {
      String name = kind.storedNameOf(item.keyText());
      if (name != null) {
        queues.computeIfAbsent(name, first -> new ArrayList<>()).add(item);
      }
    }
    return queues.entrySet().stream().map(named -> of(named.getKey(), named.getValue())).toList();
  }

  private static LockReport of(String name, List<KeyValue> queue) {
    queue.sort(Comparator.comparingLong(KeyValue::createRevision));
    int holders = new Holders(queue).count();
    return new LockReport(name, queue.subList(0, holders), queue.subList(holders, queue.size()));
  }
}
