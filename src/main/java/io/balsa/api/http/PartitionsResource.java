package io.balsa.api.http;

import io.balsa.client.KeyValue;
import io.balsa.client.partition.PartitionRanges;
import io.balsa.client.partition.PartitionReport;
import io.balsa.client.recipe.RecipeKeys;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves {@code /v1/partitions}, which lists a {@link PartitionReport} for each name.
 *
 * <p>A single key can stand for thousands of partitions. Partitions with the same owner and
 * assignee therefore share one element, so that the response grows only with the keys.
 */
final class PartitionsResource {
  private static final List<String> PARAMETERS = List.of("after", "timeoutMs");
  // This exceeds the longest valid plan, which gives each of 4,096 instances one partition.
  private static final int VALUE_BYTES_MAX = 256 << 10;
  private static final int INSTANCE_CHARACTERS_MAX = 256;

  /** The owner is null if nobody works the partitions. */
  private record Share(String owner, String assignee) {}

  private PartitionsResource() {}

  static void serve(Exchange exchange) {
    new GroupedRead(exchange, RecipeKeys.PARTITIONS, VALUE_BYTES_MAX)
        .serveByWorker(
            exchange.query(PARAMETERS),
            "names",
            items -> PartitionReport.stream(items).map(PartitionsResource::summary).toList(),
            GroupedRead::writeFields);
  }

  private static JsonObject summary(PartitionReport report) {
    Map<Share, BitSet> numbers = new LinkedHashMap<>();
    for (PartitionReport.Partition partition : report.partitions()) {
      KeyValue owner = partition.owner();
      Share share =
          new Share(
              owner == null ? null : shortened(owner.text()), shortened(partition.assignee()));
      numbers.computeIfAbsent(share, first -> new BitSet()).set(partition.number());
    }
    JsonArray shares = new JsonArray();
    numbers.forEach(
        (share, partitions) ->
            shares.add(
                new JsonObject()
                    .put("partitions", PartitionRanges.format(partitions))
                    .put("owner", share.owner())
                    .put("assignee", share.assignee())));
    return new JsonObject()
        .put("name", RecipeKeys.writtenName(report.name()))
        .put("count", report.partitions().size())
        .put("shares", shares)
        .put("standby", report.standbyJson(PartitionsResource::shortened));
  }

  private static String shortened(String instance) {
    return instance.substring(0, Math.min(instance.length(), INSTANCE_CHARACTERS_MAX));
  }
}
