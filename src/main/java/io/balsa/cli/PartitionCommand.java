package io.balsa.cli;

import io.balsa.client.KeyValue;
import io.balsa.client.partition.PartitionReport;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Text;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code balsa partition}, which shows who owns each partition. */
@Command(name = "partition", description = "Show who owns the partitions of Java clients.")
final class PartitionCommand {
  private static final String NONE = "-";

  @Spec private CommandSpec spec;
  private final ClusterOptions options;

  PartitionCommand(ClusterOptions options) {
    this.options = options;
  }

  @Command(
      description = {
        "List each partition's owner, and the instance that should own it.",
        "Nobody works a partition that has no owner."
      })
  int list(
      @Parameters(paramLabel = "NAME", arity = "0..1", description = "Name of the partitions.")
          String name,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws Exception {
    List<KeyValue> keys = new ArrayList<>();
    String prefix =
        name == null
            ? RecipeKeys.PARTITIONS
            : RecipeKeys.PARTITIONS + RecipeKeys.storedName(name) + "/";
    try (Cluster cluster = options.open(spec)) {
      cluster.follow(cluster.client().scan(prefix), false, keys::add);
    }
    List<PartitionReport> reports = PartitionReport.stream(keys).toList();
    if (name != null && reports.isEmpty()) {
      throw CommandException.unmet("no instance works the partitions " + SafeText.line(name));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonArray all = new JsonArray(reports.stream().map(PartitionReport::toJson).toList());
      out.println(JsonObject.of("names", all).encode());
    } else {
      table(reports).lines().forEach(out::println);
      reports.forEach(report -> printStandby(out, report));
    }
    return BalsaCommand.OK;
  }

  private static Table table(List<PartitionReport> reports) {
    Table table = new Table("NAME", "PARTITION", "TOKEN", "OWNER", "ASSIGNEE");
    for (PartitionReport report : reports) {
      for (PartitionReport.Partition partition : report.partitions()) {
        KeyValue owner = partition.owner();
        table.row(
            SafeText.line(report.name()),
            partition.number(),
            owner == null ? NONE : owner.createRevision(),
            owner == null ? NONE : SafeText.line(owner.text()),
            SafeText.line(partition.assignee()));
      }
    }
    return table;
  }

  private static void printStandby(PrintWriter out, PartitionReport report) {
    for (PartitionReport.Standby standby : report.standby()) {
      out.println(
          Text.format(
              "%s: %s stands by, because its count is %d instead of %d",
              SafeText.line(report.name()),
              SafeText.line(standby.instance()),
              standby.count(),
              report.partitions().size()));
    }
  }
}
