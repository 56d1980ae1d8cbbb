package io.balsa.client.partition;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.recipe.RecipeKeys;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tells an operator who owns each of the partitions with one name.
 *
 * @param name the name as the keys spell it
 * @param partitions one element for each partition of the count that is in effect
 * @param standby the instances that have no share because their count differs
 */
public record PartitionReport(String name, List<Partition> partitions, List<Standby> standby) {
  /**
   * One partition.
   *
   * @param owner the key that holds the partition's lock, or null if nobody works the partition
   * @param assignee the name of the instance that should own the partition
   */
  public record Partition(int number, KeyValue owner, String assignee) {}

  /** An instance that waits until most instances have its count. */
  public record Standby(String instance, int count) {}

  /**
   * Returns a report for each name that has an instance, sorted by name. Each report is made when
   * the stream reaches it, because it can be much larger than its keys.
   *
   * @param items keys below {@link RecipeKeys#PARTITIONS}, read at one revision
   */
  public static Stream<PartitionReport> stream(List<KeyValue> items) {
    Map<String, List<KeyValue>> byName = new TreeMap<>();
    for (KeyValue item : items) {
      String name = item.keyText().substring(RecipeKeys.PARTITIONS.length()).split("/", 2)[0];
      byName.computeIfAbsent(name, first -> new ArrayList<>()).add(item);
    }
    return byName.entrySet().stream()
        .map(named -> of(named.getKey(), named.getValue()))
        .filter(report -> !report.partitions().isEmpty());
  }

  private static PartitionReport of(String name, List<KeyValue> items) {
    PartitionKeys keys = new PartitionKeys(RecipeKeys.PARTITIONS + name + "/");
    PartitionGroup group = new PartitionGroup(keys);
    Map<String, KeyValue> holders = new HashMap<>(); // By the prefix of the lock.
    BinaryOperator<KeyValue> older = (a, b) -> a.createRevision() < b.createRevision() ? a : b;
    for (KeyValue item : items) {
      String key = item.keyText();
      if (key.startsWith(keys.group())) {
        group.apply(new Change(false, item, null));
      } else {
        holders.merge(key.substring(0, key.lastIndexOf('/') + 1), item, older);
      }
    }
    PartitionPlan plan = group.nextPlan();
    Map<Integer, Partition> partitions = new TreeMap<>();
    List<Standby> standby = new ArrayList<>();
    for (PartitionPlan.Instance instance : group.oldestFirst()) {
      String process = group.presence(instance.id()).text();
      if (instance.count() != plan.count()) {
        standby.add(new Standby(process, instance.count()));
      }
      for (int number : plan.shareOf(instance.id()).stream().toArray()) {
        KeyValue owner = holders.get(keys.owners(plan.count(), number));
        partitions.put(number, new Partition(number, owner, process));
      }
    }
    return new PartitionReport(name, List.copyOf(partitions.values()), standby);
  }

  /** Returns the form that {@code balsa partition list --json} prints. */
  public JsonObject toJson() {
    JsonArray rows = new JsonArray();
    for (Partition partition : partitions) {
      KeyValue owner = partition.owner();
      rows.add(
          JsonObject.of(
              "partition",
              partition.number(),
              "owner",
              owner == null ? null : owner.text(),
              "token",
              owner == null ? null : owner.createRevision(),
              "assignee",
              partition.assignee()));
    }
    return JsonObject.of(
        "name", name, "partitions", rows, "standby", standbyJson(UnaryOperator.identity()));
  }

  /**
   * Returns the instances that stand by, each under the name that the function makes of its own.
   */
  public JsonArray standbyJson(UnaryOperator<String> shownName) {
    JsonArray rows = new JsonArray();
    for (Standby each : standby) {
      rows.add(JsonObject.of("instance", shownName.apply(each.instance()), "count", each.count()));
    }
    return rows;
  }
}
