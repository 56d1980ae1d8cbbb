package io.balsa.cli;

import io.balsa.client.KeyValue;
import io.balsa.client.job.JobAction;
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

/**
 * Implements {@code balsa job}, which lists, triggers, pauses and resumes the periodic jobs that
 * Java clients schedule.
 */
@Command(name = "job", description = "List, run, pause and resume the jobs of Java clients.")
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
        "Warnings do not change the exit code. To cancel a run: balsa lock break --job NAME"
      })
  int list(
      @Parameters(paramLabel = NAME, arity = "0..1", description = "Name of a job.") String name,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws Exception {
    if (name != null) {
      checkName(name);
    }
    List<JobReport> jobs;
    try (Cluster cluster = options.open(spec)) {
      jobs = name == null ? all(cluster) : List.of(one(cluster, name));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonArray listed = new JsonArray(jobs.stream().map(JobReport::toJson).toList());
      out.println(SafeText.json(JsonObject.of("jobs", listed)));
    } else {
      (name == null ? JobText.table(jobs) : JobText.record(jobs.get(0))).forEach(out::println);
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = {
        "Run the current period now, with fresh attempts.",
        "An instance that schedules the job runs it; this command does not wait for that."
      })
  int run(
      @Parameters(paramLabel = NAME, description = "Name of a job.") String name,
      @Option(names = "--again", description = "Repeat the period even if it has succeeded.")
          boolean again,
      @Option(
              names = "--last-done",
              paramLabel = "TIME",
              description = "Value of lastDone() for the run, such as 2030-01-31T02:00:00Z.")
          String lastDone)
      throws Exception {
    Long millis =
        lastDone == null
            ? null
            : JobAction.parseTime(lastDone)
                .orElseThrow(
                    () ->
                        BadSettingException.of(
                            "--last-done", lastDone, "must be " + JobAction.TIME_RULE));
    return apply(name, new JobAction.RunNow(again, millis), "requested a run of");
  }

  @Command(description = "Begin no further run of a job. A run in progress continues.")
  int pause(@Parameters(paramLabel = NAME, description = "Name of a job.") String name)
      throws Exception {
    return apply(name, new JobAction.Pause(), "paused");
  }

  @Command(description = "End a pause. The current period runs unless it is done.")
  int resume(@Parameters(paramLabel = NAME, description = "Name of a job.") String name)
      throws Exception {
    return apply(name, new JobAction.Resume(), "resumed");
  }

  private int apply(String name, JobAction action, String result) throws Exception {
    checkName(name);
    JobReport before;
    try (Cluster cluster = options.open(spec)) {
      before = one(cluster, name); // A misspelt name must not create a job.
      cluster.write(() -> cluster.client().job(name).apply(action));
    }
    spec.commandLine().getOut().println(result + " job " + SafeText.line(name));
    PrintWriter err = spec.commandLine().getErr();
    if (!before.wasScheduled()) {
      err.println("warning: no instance has ever scheduled this job; check the name");
    } else if (action instanceof JobAction.RunNow && before.info().running() != null) {
      err.println("warning: a run is in progress; if it succeeds, no further run follows");
    }
    return BalsaCommand.OK;
  }

  private static void checkName(String name) throws BadSettingException {
    if (!Names.isName(name)) {
      throw BadSettingException.of(NAME, name, "must be " + Names.RULE);
    }
  }

  private static List<JobReport> all(Cluster cluster)
      throws CommandException, InterruptedException {
    return cluster.read(cluster.client()::jobReports);
  }

  /** Reads only this job's keys, so that the user needs no permission on other jobs. */
  private static JobReport one(Cluster cluster, String name)
      throws CommandException, InterruptedException {
    List<KeyValue> keys = new ArrayList<>();
    cluster.follow(cluster.client().scan(RecipeKeys.job(name)), false, keys::add);
    if (keys.isEmpty()) {
      throw CommandException.unmet("the cluster has no job " + SafeText.line(name));
    }
    return JobReport.of(keys, System.currentTimeMillis()).get(0);
  }
}
