package io.balsa.client.partition;

import io.balsa.client.Partitions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Assigns each partition to an instance. It is stored as JSON, such as {@code
 * {"count":4,"shares":{"A":"0-1","B":"2-3"},"abandoned":["2","0,3"]}}. A plan is immutable.
 *
 * <p>An instance that must hand over partitions gives those that were abandoned last. A poisoned
 * partition is abandoned whenever its owner withdraws, so it goes to the returning instance before
 * any healthy partition does. If that instance also gets a healthy one, it no longer withdraws.
 *
 * @param count the number of partitions. Instances with another count have no share
 * @param shares the partitions of each instance that has any, by the instance's ID
 * @param abandoned the shares of the instances that have left, the latest last. A partition is only
 *     in the latest share that had it
 */
public record PartitionPlan(int count, Map<String, BitSet> shares, List<BitSet> abandoned) {
  /** The plan before the first instance has joined. */
  static final PartitionPlan NONE = new PartitionPlan(0, Map.of(), List.of());

  /** An instance that wants a share of {@code count} partitions. */
  record Instance(String id, int count) {}

  /** Returns a copy of the instance's partitions. */
  public BitSet shareOf(String instance) {
    return (BitSet) shares.getOrDefault(instance, new BitSet()).clone();
  }

  /**
   * Returns the plan for these instances, the oldest first. Its shares differ by at most one, and a
   * join or a leave moves only that instance's share.
   *
   * @param weight ranks the instances, by their IDs, for the partitions that do not divide evenly
   */
  PartitionPlan next(List<Instance> instances, ToLongFunction<String> weight) {
    Map<Integer, List<String>> byCount = new LinkedHashMap<>();
    for (Instance instance : instances) {
      byCount.computeIfAbsent(instance.count(), first -> new ArrayList<>()).add(instance.id());
    }
    // A tie keeps the present count, because a change of the count stops all work.
    int chosen = count;
    for (int other : byCount.keySet()) {
      if (byCount.get(other).size() > byCount.getOrDefault(chosen, List.of()).size()) {
        chosen = other;
      }
    }
    PartitionPlan before = chosen == count ? this : new PartitionPlan(chosen, Map.of(), List.of());
    return before.balancedOver(byCount.getOrDefault(chosen, List.of()), weight);
  }

  private PartitionPlan balancedOver(List<String> instances, ToLongFunction<String> weight) {
    Map<String, Integer> quotas = quotas(instances, weight);
    List<BitSet> nextAbandoned = abandonedBesides(Set.copyOf(instances));
    Comparator<Integer> keepingOrder = keepingOrder(nextAbandoned);
    BitSet free = new BitSet();
    free.set(0, count);
    Map<String, BitSet> next = new LinkedHashMap<>();
    quotas.forEach(
        (id, quota) -> {
          BitSet kept = new BitSet();
          BitSet present = shareOf(id);
          present.and(free);
          take(present.stream().boxed().sorted(keepingOrder), quota, kept, free);
          next.put(id, kept);
        });
    next.forEach(
        (id, share) ->
            take(free.stream().boxed(), quotas.get(id) - share.cardinality(), share, free));
    return new PartitionPlan(count, next, nextAbandoned);
  }

  /** Returns the abandoned shares, once all instances except the given ones have left. */
  private List<BitSet> abandonedBesides(Set<String> instances) {
    BitSet latest = new BitSet();
    shares.keySet().stream()
        .filter(id -> !instances.contains(id))
        .map(shares::get)
        .forEach(latest::or);
    List<BitSet> all = new ArrayList<>();
    for (BitSet share : abandoned) {
      all.add((BitSet) share.clone());
      all.getLast().andNot(latest);
    }
    all.add(latest);
    all.removeIf(BitSet::isEmpty);
    return all;
  }

  /** Orders partitions by when they were last abandoned, beginning with those that never were. */
  private Comparator<Integer> keepingOrder(List<BitSet> abandonedShares) {
    int[] ranks = new int[count];
    for (int i = 0; i < abandonedShares.size(); i++) {
      for (int partition : abandonedShares.get(i).stream().toArray()) {
        ranks[partition] = i + 1;
      }
    }
    return Comparator.comparingInt(partition -> ranks[partition]);
  }

  /**
   * Returns the size of each share that is not empty. The heaviest instances get the remainder, one
   * partition each (rendezvous hashing). An instance whose share would have to grow for that comes
   * last, so that nothing moves between two working instances, whoever has written this plan.
   */
  private Map<String, Integer> quotas(List<String> instances, ToLongFunction<String> weight) {
    Map<String, Integer> quotas = new LinkedHashMap<>();
    if (instances.isEmpty()) {
      return quotas;
    }
    int even = count / instances.size();
    Set<String> withExtra =
        instances.stream()
            .sorted(
                Comparator.comparing((String id) -> sizeOf(id) == 0 || sizeOf(id) > even)
                    .thenComparingLong(weight)
                    .reversed())
            .limit(count % instances.size())
            .collect(Collectors.toSet());
    instances.forEach(id -> quotas.put(id, withExtra.contains(id) ? even + 1 : even));
    quotas.values().removeIf(quota -> quota == 0);
    return quotas;
  }

  private int sizeOf(String instance) {
    return shares.containsKey(instance) ? shares.get(instance).cardinality() : 0;
  }

  /** Adds the first of the offered partitions to a share, so that they are no longer free. */
  private static void take(Stream<Integer> offered, int limit, BitSet share, BitSet free) {
    offered.limit(limit).forEach(share::set);
    free.andNot(share);
  }

  public JsonObject toJson() {
    JsonObject ranges = new JsonObject();
    shares.forEach((instance, share) -> ranges.put(instance, PartitionRanges.format(share)));
    JsonObject json = JsonObject.of("count", count, "shares", ranges);
    if (!abandoned.isEmpty()) {
      json.put("abandoned", abandoned.stream().map(PartitionRanges::format).toList());
    }
    return json;
  }

  /** Parses the stored form, and returns null if it is malformed. Unknown fields are ignored. */
  static PartitionPlan parse(Buffer stored) {
    try {
      JsonObject json = new JsonObject(stored);
      int count = json.getInteger("count");
      JsonObject ranges = json.getJsonObject("shares");
      JsonArray abandoned = json.getJsonArray("abandoned", new JsonArray());
      if (count < 1
          || count > Partitions.COUNT_MAX
          || ranges.size() > count
          || abandoned.size() > count) {
        return null;
      }
      Map<String, BitSet> shares = new LinkedHashMap<>();
      for (String instance : ranges.fieldNames()) {
        shares.put(instance, PartitionRanges.parse(ranges.getString(instance), count));
      }
      return new PartitionPlan(
          count,
          shares,
          abandoned.stream().map(share -> PartitionRanges.parse((String) share, count)).toList());
    } catch (RuntimeException malformed) {
      return null;
    }
  }
}
