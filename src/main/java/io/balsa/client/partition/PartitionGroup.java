package io.balsa.client.partition;

import io.balsa.client.Change;
import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Partitions;
import io.balsa.data.Sha256;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Holds a reader's copy of the presences and the plan of the partitions with one name.
 *
 * <p>The plan's key has the lease of the instance that wrote it, so that nothing is left when the
 * last instance has gone. The copy remembers a plan whose key is deleted, and the next plan
 * continues from it.
 */
public final class PartitionGroup {
  private static final Pattern PRESENCE = Pattern.compile("([1-9][0-9]{0,3})/.+");

  // The weight is a hash of the key, which contains the name, so each name favours other instances.
  // Instances that hashed differently would replace each other's plans for ever.
  private record Presence(PartitionPlan.Instance instance, KeyValue key, long weight) {}

  private final PartitionKeys keys;
  private final Map<String, Presence> presences = new HashMap<>(); // By the instance's ID.
  private PartitionPlan plan = PartitionPlan.NONE;
  private boolean isPlanStored;
  private long planRevision; // 0 while the plan's key is missing.

  public PartitionGroup(PartitionKeys keys) {
    this.keys = keys;
  }

  /** Returns the ID of the instance that has this presence. */
  public String idOf(String presenceKey) {
    return presenceKey.substring(keys.group().length());
  }

  /** Applies the change of a key below {@link PartitionKeys#group}. Foreign keys are ignored. */
  public void apply(Change change) {
    KeyValue item = change.item();
    if (item.keyText().equals(keys.plan())) {
      PartitionPlan stored = change.isDelete() ? null : PartitionPlan.parse(item.value());
      isPlanStored = stored != null;
      plan = isPlanStored ? stored : plan;
      planRevision = change.isDelete() ? 0 : item.modRevision();
      return;
    }
    String id = idOf(item.keyText());
    Matcher presence = PRESENCE.matcher(id);
    int count = presence.matches() ? Integer.parseInt(presence.group(1)) : 0;
    // A key without a lease would keep its share idle for ever.
    if (change.isDelete() || item.leaseId() == null || count < 1 || count > Partitions.COUNT_MAX) {
      presences.remove(id);
    } else {
      long weight = Sha256.prefix(item.keyText());
      presences.put(id, new Presence(new PartitionPlan.Instance(id, count), item, weight));
    }
  }

  /** Returns the last plan that was stored. */
  public PartitionPlan plan() {
    return plan;
  }

  /** Returns the plan that suits the present instances. */
  public PartitionPlan nextPlan() {
    return plan.next(oldestFirst(), id -> presences.get(id).weight());
  }

  /**
   * Returns whether an instance that has withdrawn should return, because the present instances
   * with its count are fewer than the partitions, or do not outnumber those with another count.
   */
  public boolean needsInstance(int count) {
    Map<Integer, Long> others =
        presences.values().stream()
            .collect(Collectors.groupingBy(each -> each.instance().count(), Collectors.counting()));
    long peers = Objects.requireNonNullElse(others.remove(count), 0L);
    return peers < count || others.values().stream().anyMatch(rivals -> rivals >= peers);
  }

  /**
   * Returns presences that can take over a present instance's share, or none if it has to stay.
   * They have its count, and are enough to keep that count in effect.
   */
  public List<KeyValue> successorsOf(String instance) {
    Map<Integer, List<KeyValue>> others =
        oldestFirst().stream()
            .filter(other -> !other.id().equals(instance))
            .collect(
                Collectors.groupingBy(
                    PartitionPlan.Instance::count,
                    Collectors.mapping(other -> presence(other.id()), Collectors.toList())));
    List<KeyValue> peers = others.remove(presences.get(instance).instance().count());
    int needed = others.values().stream().mapToInt(List::size).max().orElse(1);
    return peers == null || peers.size() < needed ? List.of() : peers.subList(0, needed);
  }

  /** Returns whether the plan's key holds this plan. */
  public boolean isStored(PartitionPlan other) {
    return isPlanStored && plan.equals(other);
  }

  /** Returns a condition that nobody has replaced the plan since this copy saw it. */
  public Condition isPlanUnchanged() {
    return Condition.modRevisionIs(keys.plan(), planRevision);
  }

  /** Returns the key of an instance's presence, or null if this copy lacks it. */
  public KeyValue presence(String instance) {
    Presence presence = presences.get(instance);
    return presence == null ? null : presence.key();
  }

  /** Returns how many instances have joined before a present instance. */
  public int rank(String instance) {
    return oldestFirst().indexOf(presences.get(instance).instance());
  }

  List<PartitionPlan.Instance> oldestFirst() {
    List<Presence> all = new ArrayList<>(presences.values());
    all.sort(Comparator.comparingLong(presence -> presence.key().createRevision()));
    return all.stream().map(Presence::instance).toList();
  }
}
