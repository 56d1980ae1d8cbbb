package io.balsa.jdk;

import io.balsa.client.scope.ScopedCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Tracks the open routines (scheduled jobs and leader tasks) of a store and its sessions. It adds
 * them to each {@link RoutineGroup} that has subscribed to the store, so that a group can also
 * suspend routines that are created later. This class is thread-safe.
 */
final class OpenRoutines {
  private record Rule(ScopedCalls store, RoutineGroup group, BooleanSupplier condition) {}

  private final Map<Routine, ScopedCalls> stores = new ConcurrentHashMap<>();
  private final List<Rule> rules = new CopyOnWriteArrayList<>();

  /** Registers a routine before it starts, on the thread that creates it. */
  void register(Routine routine, ScopedCalls store) {
    stores.put(routine, store);
    for (Rule rule : rules) {
      if (store.belongsTo(rule.store()) && rule.condition().getAsBoolean()) {
        routine.join(rule.group());
      }
    }
  }

  void remove(Routine routine) {
    stores.remove(routine);
  }

  void addAll(ScopedCalls store, RoutineGroup group) {
    addNew(store, group, () -> true);
    stores.forEach(
        (routine, owner) -> {
          if (owner.belongsTo(store)) {
            routine.join(group);
          }
        });
  }

  void addNew(ScopedCalls store, RoutineGroup group, BooleanSupplier condition) {
    Rule rule = new Rule(store, group, condition);
    rules.add(rule);
    group.onClear(() -> rules.remove(rule));
  }
}
