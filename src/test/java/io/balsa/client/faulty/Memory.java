package io.balsa.client.faulty;

import io.balsa.client.link.OnceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records the leases and idempotency keys that have reached the cluster through a {@link
 * FaultyLink}, so that tests can check them.
 */
public final class Memory {
  private static final int WINDOW = 128;

  private final Set<String> leases = new LinkedHashSet<>();
  private final Map<String, TreeSet<Long>> sequences = new HashMap<>(); // By session.
  private final List<String> violations = new ArrayList<>();
  private int repeated;
  private long newest;

  synchronized void granted(String lease) {
    leases.add(lease);
  }

  synchronized void ended(String lease) {
    leases.remove(lease);
  }

  synchronized void sent(OnceKey key) {
    TreeSet<Long> session = sequences.computeIfAbsent(key.session(), absent -> new TreeSet<>());
    newest = Math.max(newest, key.sequence());
    if (!session.add(key.sequence())) {
      repeated++;
    }
    if (key.sequence() <= session.last() - WINDOW) {
      violations.add("sent " + key + " after " + session.last());
    }
  }

  /** The leases that were granted and not revoked, oldest first. */
  public synchronized List<String> leases() {
    return List.copyOf(leases);
  }

  /** The writes that were sent after the cluster could have forgotten their idempotency key. */
  public synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  /** How many writes repeated an idempotency key. */
  public synchronized int repeated() {
    return repeated;
  }

  /** The largest sequence of any session. */
  public synchronized long newest() {
    return newest;
  }
}
