package io.balsa.client.lock;

import io.balsa.client.core.ClientErrors;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lets one request of a client at a time wait for a lock in the cluster; the others wait here, in
 * order. So clients take turns, and a crowd of one client costs the members nothing.
 */
final class LocalQueues {
  private static final int WAITING_MAX = 100_000;

  // By prefix, while a request contends. The first of each is that one.
  private final Map<String, Set<QueuedLock>> queues = new HashMap<>();
  private int waiting;

  /**
   * Adds a request.
   *
   * @return whether it is its turn
   * @throws io.balsa.client.RefusedException if too many wait
   */
  boolean enter(String prefix, QueuedLock request) {
    if (waiting == WAITING_MAX) {
      throw ClientErrors.tooMany(WAITING_MAX + " requests of this client wait for locks");
    }
    waiting++;
    Set<QueuedLock> queue = queues.computeIfAbsent(prefix, none -> new LinkedHashSet<>());
    queue.add(request);
    return queue.size() == 1;
  }

  /**
   * Removes a request that holds its lock or has failed.
   *
   * @param outage fails the requests behind it too, which would else time out one after another;
   *     null for none
   */
  void leave(String prefix, QueuedLock request, Throwable outage) {
    Set<QueuedLock> queue = queues.get(prefix);
    if (queue == null || !queue.contains(request)) {
      return;
    }
    boolean hadTurn = queue.iterator().next().equals(request);
    queue.remove(request);
    waiting--;
    if (queue.isEmpty() || (hadTurn && outage != null)) {
      queues.remove(prefix);
      waiting -= queue.size();
      queue.forEach(next -> next.refuse(outage));
    } else if (hadTurn) {
      queue.iterator().next().takeTurn(request.wasGranted());
    }
  }
}
