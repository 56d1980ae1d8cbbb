package io.balsa.client.partition;

import io.balsa.client.partition.PartitionPlan.Instance;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Plans exactly as 0.11.0 does, whose instances run beside those of this build in a rollout. */
final class ReleasedPlanner {
  private ReleasedPlanner() {}

  static PartitionPlan next(PartitionPlan plan, List<Instance> instances) {
    Map<Integer, List<String>> byCount = new LinkedHashMap<>();
    for (Instance instance : instances) {
      byCount.computeIfAbsent(instance.count(), first -> new ArrayList<>()).add(instance.id());
    }
    int chosen = plan.count();
    for (int other : byCount.keySet()) {
      if (byCount.get(other).size() > byCount.getOrDefault(chosen, List.of()).size()) {
        chosen = other;
      }
    }
    PartitionPlan before = chosen == plan.count() ? plan : new PartitionPlan(chosen, Map.of());
    return balance(before, byCount.getOrDefault(chosen, List.of()));
  }

  private static PartitionPlan balance(PartitionPlan plan, List<String> instances) {
    int count = plan.count();
    List<String> byShare = new ArrayList<>(instances);
    byShare.sort(Comparator.comparingInt(id -> -plan.shareOf(id).cardinality()));
    List<String> workers = byShare.subList(0, Math.min(count, byShare.size()));

    BitSet free = new BitSet();
    free.set(0, count);
    Map<String, BitSet> next = new LinkedHashMap<>();
    for (int i = 0; i < workers.size(); i++) {
      BitSet kept = new BitSet();
      BitSet present = plan.shareOf(workers.get(i));
      present.and(free);
      take(present, quota(count, i, workers.size()), kept, free);
      next.put(workers.get(i), kept);
    }
    for (int i = 0; i < workers.size(); i++) {
      BitSet share = next.get(workers.get(i));
      take(free, quota(count, i, workers.size()) - share.cardinality(), share, free);
    }
    return new PartitionPlan(count, next);
  }

  private static int quota(int count, int position, int workers) {
    return count / workers + (position < count % workers ? 1 : 0);
  }

  private static void take(BitSet offered, int limit, BitSet share, BitSet free) {
    offered.stream().limit(limit).forEach(share::set);
    free.andNot(share);
  }
}
