package io.balsa.client.partition;

import io.balsa.client.Partitions;
import io.balsa.client.partition.PartitionPlan.Instance;
import io.vertx.core.buffer.Buffer;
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

/**
 * Reads, plans and writes exactly as 0.12.0 does, whose instances run beside those of this build in
 * a rollout. It is a copy of that release's {@link PartitionPlan}.
 */
record ReleasedPlanner(int count, Map<String, BitSet> shares) {
  private BitSet shareOf(String instance) {
    return (BitSet) shares.getOrDefault(instance, new BitSet()).clone();
  }

  ReleasedPlanner next(List<Instance> instances, ToLongFunction<String> weight) {
    Map<Integer, List<String>> byCount = new LinkedHashMap<>();
    for (Instance instance : instances) {
      byCount.computeIfAbsent(instance.count(), first -> new ArrayList<>()).add(instance.id());
    }
    int chosen = count;
    for (int other : byCount.keySet()) {
      if (byCount.get(other).size() > byCount.getOrDefault(chosen, List.of()).size()) {
        chosen = other;
      }
    }
    ReleasedPlanner before = chosen == count ? this : new ReleasedPlanner(chosen, Map.of());
    return before.balancedOver(byCount.getOrDefault(chosen, List.of()), weight);
  }

  private ReleasedPlanner balancedOver(List<String> instances, ToLongFunction<String> weight) {
    Map<String, Integer> quotas = quotas(instances, weight);
    BitSet free = new BitSet();
    free.set(0, count);
    Map<String, BitSet> next = new LinkedHashMap<>();
    quotas.forEach(
        (id, quota) -> {
          BitSet kept = new BitSet();
          BitSet present = shareOf(id);
          present.and(free);
          take(present, quota, kept, free);
          next.put(id, kept);
        });
    next.forEach((id, share) -> take(free, quotas.get(id) - share.cardinality(), share, free));
    return new ReleasedPlanner(count, next);
  }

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
                    .thenComparingInt(this::sizeOf)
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

  private static void take(BitSet offered, int limit, BitSet share, BitSet free) {
    offered.stream().limit(limit).forEach(share::set);
    free.andNot(share);
  }

  JsonObject toJson() {
    JsonObject ranges = new JsonObject();
    shares.forEach((instance, share) -> ranges.put(instance, PartitionRanges.format(share)));
    return JsonObject.of("count", count, "shares", ranges);
  }

  static ReleasedPlanner parse(Buffer stored) {
    try {
      JsonObject json = new JsonObject(stored);
      int count = json.getInteger("count");
      JsonObject ranges = json.getJsonObject("shares");
      if (count < 1 || count > Partitions.COUNT_MAX || ranges.size() > count) {
        return null;
      }
      Map<String, BitSet> shares = new LinkedHashMap<>();
      for (String instance : ranges.fieldNames()) {
        shares.put(instance, PartitionRanges.parse(ranges.getString(instance), count));
      }
      return new ReleasedPlanner(count, shares);
    } catch (RuntimeException malformed) {
      return null;
    }
  }
}
