package io.balsa.clustering;

import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The consumers of each address: those of other nodes from the mirror, and this node's from memory,
 * so that they are found whatever becomes of the cluster.
 *
 * <p>The state is confined to one context of the application, which answers Vert.x's lookups and
 * sends its updates in one order. The methods may be called on any thread.
 */
final class Routes {
  private final Context context;
  private final RegistrationListener listener;
  private final Map<String, Set<RegistrationInfo>> byAddress = new HashMap<>();
  private final Map<String, Map<Long, String>> groups = new HashMap<>(); // By key.
  private final Set<String> changed = new LinkedHashSet<>();
  // Vert.x caches a lookup that has found consumers, until an empty update. Only these addresses
  // get such an update: if it overtakes a lookup's answer, Vert.x loses the messages that wait.
  private final Set<String> cached = new HashSet<>();
  private final Set<String> avoided = new HashSet<>(); // Nodes.

  Routes(Context context, RegistrationListener listener) {
    this.context = context;
    this.listener = listener;
  }

  void addOwn(String address, RegistrationInfo consumer) {
    context.runOnContext(none -> add(address, consumer));
  }

  void removeOwn(String address, RegistrationInfo consumer) {
    context.runOnContext(none -> remove(address, consumer));
  }

  /** Takes the new content of one of another node's {@link ConsumerGroups}. */
  void setGroup(String key, String node, Map<Long, String> addresses) {
    context.runOnContext(
        none -> {
          Map<Long, String> before =
              Objects.requireNonNullElse(
                  addresses.isEmpty() ? groups.remove(key) : groups.put(key, addresses), Map.of());
          forEachNotIn(addresses, before, node, this::remove);
          forEachNotIn(before, addresses, node, this::add);
        });
  }

  private static void forEachNotIn(
      Map<Long, String> excluded,
      Map<Long, String> group,
      String node,
      BiConsumer<String, RegistrationInfo> action) {
    group.forEach(
        (sequence, address) -> {
          if (!address.equals(excluded.get(sequence))) {
            action.accept(address, new RegistrationInfo(node, sequence, false));
          }
        });
  }

  /** The consumers of an avoided node count only where an address has no others. */
  void avoid(String node, boolean isAvoided) {
    context.runOnContext(
        none -> {
          if (isAvoided ? avoided.add(node) : avoided.remove(node)) {
            byAddress.forEach(
                (address, consumers) -> {
                  if (consumers.stream().anyMatch(each -> each.nodeId().equals(node))) {
                    change(address);
                  }
                });
          }
        });
  }

  /** Completes when Vert.x has been told of all changes so far. */
  Future<Void> published() {
    Promise<Void> promise = Promise.promise();
    context.runOnContext(none -> context.runOnContext(afterPublish -> promise.complete()));
    return promise.future();
  }

  /** Answers from the copy once {@code catchUp} has completed, even if that fails. */
  void lookUp(
      String address, Supplier<Future<Void>> catchUp, Completable<List<RegistrationInfo>> done) {
    catchUp.get().onComplete(caughtUp -> context.runOnContext(none -> answer(address, done)));
  }

  private void answer(String address, Completable<List<RegistrationInfo>> done) {
    List<RegistrationInfo> found = consumers(address);
    if (!found.isEmpty() && listener.wantsUpdatesFor(address)) {
      cached.add(address);
    }
    done.succeed(found);
  }

  private List<RegistrationInfo> consumers(String address) {
    Set<RegistrationInfo> all = byAddress.getOrDefault(address, Set.of());
    List<RegistrationInfo> reachable =
        all.stream().filter(each -> !avoided.contains(each.nodeId())).toList();
    return reachable.isEmpty() ? List.copyOf(all) : reachable;
  }

  private void add(String address, RegistrationInfo consumer) {
    byAddress.computeIfAbsent(address, none -> new LinkedHashSet<>(2)).add(consumer);
    change(address);
  }

  private void remove(String address, RegistrationInfo consumer) {
    Set<RegistrationInfo> consumers = byAddress.get(address);
    if (consumers != null && consumers.remove(consumer)) {
      if (consumers.isEmpty()) {
        byAddress.remove(address);
      }
      change(address);
    }
  }

  /** An update has all consumers of its address, so a burst of changes makes only one. */
  private void change(String address) {
    if (listener.wantsUpdatesFor(address)) {
      if (changed.isEmpty()) {
        context.runOnContext(none -> publish());
      }
      changed.add(address);
    }
  }

  private void publish() {
    List<String> addresses = List.copyOf(changed);
    changed.clear();
    for (String address : addresses) {
      List<RegistrationInfo> current = consumers(address);
      if (!current.isEmpty() || cached.remove(address)) {
        listener.registrationsUpdated(new RegistrationUpdateEvent(address, current));
      }
    }
  }
}
