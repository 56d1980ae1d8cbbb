package io.balsa.cli;

import io.balsa.client.JobInfo;
import io.balsa.client.KeyValue;
import io.balsa.client.job.JobReport;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.config.BadSettingException;
import io.balsa.data.Names;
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

/** {@code balsa job}. */
@Command(name = "job", description = "List the jobs of Java clients, with their runs and warnings.")
final class JobCommand {
  private static final String NAME = "NAME";

  @Spec private CommandSpec spec;
  private final ClusterOptions options;

  JobCommand(ClusterOptions options) {
    this.options = options;
  }

  @Command(
      description = {
        "List all jobs, or show the whole record of one.",
        "Warnings do not change the exit code. To cancel a run: balsa lock break job/NAME"
      })
  int list(
      @Parameters(paramLabel = NAME, arity = "0..1", description = "Name of a job.") String name,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws Exception {
    if (name != null && !Names.isName(name)) {
      throw BadSettingException.of(NAME, name, "must be " + Names.RULE);
    }
    List<JobInfo> jobs;
    try (Cluster cluster = options.open(spec)) {
      jobs = name == null ? all(cluster) : List.of(one(cluster, name));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonArray listed = new JsonArray(jobs.stream().map(JobInfo::toJson).toList());
      out.println(SafeText.json(JsonObject.of("jobs", listed)));
    } else {
      (name == null ? JobText.table(jobs) : JobText.record(jobs.get(0))).forEach(out::println);
    }
    return BalsaCommand.OK;
  }

  private static List<JobInfo> all(Cluster cluster) throws CommandException, InterruptedException {
    return cluster.read(cluster.client()::jobs);
  }

  /** Needs no permission on other jobs. */
  private static JobInfo one(Cluster cluster, String name)
      throws CommandException, InterruptedException {
    List<KeyValue> keys = new ArrayList<>();
    cluster.follow(cluster.client().scan(RecipeKeys.job(name)), false, keys::add);
    if (keys.isEmpty()) {
      throw CommandException.unmet("the cluster has no job " + SafeText.line(name));
    }
    return JobReport.of(keys, System.currentTimeMillis()).get(0);
  }
}
