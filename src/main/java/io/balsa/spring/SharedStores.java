package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Tracks which open application contexts define a store as their bean. Several unrelated contexts
 * can define the same store, for example when test classes share one member. This class is
 * thread-safe.
 */
final class SharedStores {
  private static final Map<ContextRoutines, Set<BalsaStore>> DEFINED = new ConcurrentHashMap<>();

  private SharedStores() {}

  static void add(ContextRoutines context, BalsaStore store) {
    DEFINED.computeIfAbsent(context, any -> new CopyOnWriteArraySet<>()).add(store);
  }

  static void remove(ContextRoutines context) {
    DEFINED.remove(context);
  }

  /** Returns the other contexts that define the store. */
  static List<ContextRoutines> others(ContextRoutines context, BalsaStore store) {
    return DEFINED.entrySet().stream()
        .filter(each -> !each.getKey().equals(context) && each.getValue().contains(store))
        .map(Map.Entry::getKey)
        .toList();
  }
}
