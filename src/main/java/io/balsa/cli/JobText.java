package io.balsa.cli;

import io.balsa.client.JobAttempt;
import io.balsa.client.JobInfo;
import io.balsa.client.job.JobReport;
import io.balsa.data.Names;
import io.balsa.data.Text;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the state of scheduled jobs for a terminal. Names and messages are sanitized and
 * truncated, because any user of the store may have written them.
 */
final class JobText {
  private static final String NONE = "-";
  private static final int INSTANCE_CHARACTERS_MAX = 80;
  // Long enough for a warning that quotes a whole failure message.
  private static final int MESSAGE_CHARACTERS_MAX = 700;

  private JobText() {}

  /**
   * Returns a row for each job, followed by the warnings and the last failure of each failing job.
   */
  static List<String> table(List<JobReport> jobs) {
    Table table =
        new Table(
            "NAME", "RUNNING", "LAST SUCCESS", "TOOK", "FAILURES", "MISSED", "NEXT", "WARNINGS");
    List<String> notes = new ArrayList<>();
    for (JobReport report : jobs) {
      JobInfo job = report.info();
      JobAttempt success = job.lastSuccess();
      table.row(
          name(job),
          runner(job),
          success == null ? NONE : time(success.startedMillis()),
          success == null ? NONE : duration(success.durationMillis()),
          job.failures(),
          missed(report),
          next(report),
          job.warnings().isEmpty() ? NONE : String.join(",", job.warnings().keySet()));
      if (job.failures() > 0 && job.lastFailure() != null) {
        notes.add(name(job) + ": last failure " + failure(job.lastFailure()));
      }
      job.warnings().keySet().forEach(kind -> notes.add("warning: " + warning(job, kind)));
    }
    List<String> lines = new ArrayList<>(table.lines());
    if (!notes.isEmpty()) {
      lines.add("");
      lines.addAll(notes);
    }
    return lines;
  }

  /** Returns the detailed view of one job. */
  static List<String> record(JobReport report) {
    JobInfo job = report.info();
    Table table = new Table("name", name(job));
    table.row("running", job.running() == null ? NONE : attempt(job.running()));
    table.row("lock holder", job.holder() == null ? NONE : instance(job.holder()));
    table.row("last success", job.lastSuccess() == null ? NONE : attempt(job.lastSuccess()));
    table.row("last failure", job.lastFailure() == null ? NONE : failure(job.lastFailure()));
    table.row("failures in a row", job.failures());
    table.row("last period done", time(job.lastDoneMillis()));
    table.row("next period", next(report));
    table.row("missed periods", missed(report));
    table.row("last period missed", time(job.lastMissedMillis()));
    job.warnings().forEach((kind, text) -> table.row("warning " + kind, message(text)));
    return table.lines();
  }

  private static String missed(JobReport job) {
    return job.info().missed() + (job.isDue() ? " or more" : "");
  }

  private static String next(JobReport job) {
    if (job.isDue()) {
      return "due since " + time(job.info().nextMillis());
    }
    if (job.wasScheduled()) {
      return job.isPaused() ? paused(job) : time(job.info().nextMillis());
    }
    return job.isPaused() ? "never scheduled, " + paused(job) : "never scheduled";
  }

  private static String paused(JobReport job) {
    return job.pausedAtMillis() == null ? "paused" : "paused since " + time(job.pausedAtMillis());
  }

  /** Describes a paused job, with its name. */
  static String pause(JobReport job) {
    return Text.format(
        "job %s is %s, so it neither runs nor raises warnings%s",
        name(job.info()),
        paused(job),
        job.wasScheduled() ? "" : ". No instance has ever scheduled it, so check the name");
  }

  /** Formats one warning, with the name of its job. */
  static String warning(JobInfo job, String kind) {
    return Text.format("job %s, %s: %s", name(job), kind, message(job.warnings().get(kind)));
  }

  /**
   * Names the instance that runs the job. Falls back to the lock holder, because a run takes the
   * lock before it records its start.
   */
  private static String runner(JobInfo job) {
    JobAttempt running = job.running();
    if (running == null) {
      return job.holder() == null ? NONE : instance(job.holder());
    }
    return instance(running.instance()) + " for " + duration(running.durationMillis());
  }

  private static String failure(JobAttempt attempt) {
    return attempt(attempt) + ": " + message(attempt.message());
  }

  private static String attempt(JobAttempt attempt) {
    return Text.format(
        "%s on %s%s, attempt %d of the period %s",
        time(attempt.startedMillis()),
        instance(attempt.instance()),
        attempt.durationMillis() == 0 ? "" : " for " + duration(attempt.durationMillis()),
        attempt.number(),
        time(attempt.periodStartMillis()));
  }

  private static String name(JobInfo job) {
    return SafeText.line(job.name(), Names.CHARACTERS_MAX);
  }

  private static String instance(String text) {
    return SafeText.line(String.valueOf(text), INSTANCE_CHARACTERS_MAX);
  }

  private static String message(String text) {
    return SafeText.line(String.valueOf(text), MESSAGE_CHARACTERS_MAX);
  }

  private static String time(Long millis) {
    return millis == null
        ? NONE
        : Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  static String duration(long millis) {
    Duration all = Duration.ofMillis(millis);
    if (all.toSeconds() < 2) {
      return millis + " ms";
    }
    if (all.toMinutes() < 2) {
      return all.toSeconds() + " s";
    }
    return all.toHours() < 2 ? all.toMinutes() + " min" : all.toHours() + " h";
  }
}
