package io.balsa.jdk;

import io.balsa.client.scope.ScopedCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Tracks the open routines of a store and its sessions. A routine is background work: a scheduled
 * job, or a task that runs while the application leads an election.
 *
 * <p>An application can put all routines of a store in a {@link RoutineGroup}, to suspend them
 * together. This class remembers such groups, and adds routines that are created later to them as
 * well. It is thread-safe.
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
