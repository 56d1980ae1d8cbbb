package io.balsa.stress;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects the violations that all threads find, and counts what has occurred. */
final class Findings {
  private final Queue<AssertionError> violations = new ConcurrentLinkedQueue<>();
  private final Map<Occurrence, Long> counts = new EnumMap<>(Occurrence.class);

  /** Records a violation. It does not throw, because Balsa would catch that in a callback. */
  void check(boolean condition, String violation) {
    if (!condition) {
      fail(violation, null);
    }
  }

  void fail(String violation, Throwable cause) {
    violations.add(new AssertionError(violation, cause));
  }

  List<AssertionError> violations() {
    return List.copyOf(violations);
  }

  synchronized void count(Occurrence occurrence) {
    counts.merge(occurrence, 1L, Long::sum);
  }

  synchronized Set<Occurrence> missing() {
    Set<Occurrence> missing = EnumSet.allOf(Occurrence.class);
    missing.removeAll(counts.keySet());
    return missing;
  }

  @Override
  public synchronized String toString() {
    return counts.toString();
  }
}
