package io.balsa.cli;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.client.JobInfo;
import io.balsa.client.job.JobReport;
import io.balsa.data.Names;
import io.balsa.doctor.Commands;
import io.balsa.doctor.Finding;
import io.balsa.doctor.Finding.Certainty;
import io.balsa.doctor.Finding.Severity;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lists the jobs that are paused or have a warning, for {@code balsa doctor}. All findings have the
 * severity {@code info}, because a script that waits for a healthy cluster must not wait for a job.
 */
final class JobFindings {
  private static final long WAIT_SECONDS = 5;

  private JobFindings() {}

  static List<Finding> read(Connection connection, Commands commands) throws InterruptedException {
    List<JobReport> jobs;
    try (Cluster cluster = new Cluster(connection)) {
      jobs =
          cluster.read(() -> cluster.client().jobReports().timeout(WAIT_SECONDS, TimeUnit.SECONDS));
    } catch (CommandException e) { // The user may not read jobs, or a member does not answer.
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    for (JobReport report : jobs) {
      JobInfo job = report.info();
      List<Step> steps =
          Names.isName(job.name()) ? List.of(commands.showJob(job.name())) : List.of();
      if (report.isPaused()) {
        findings.add(finding("paused", JobText.pause(report), steps));
      }
      for (String kind : job.warnings().keySet()) {
        findings.add(finding(kind, JobText.warning(job, kind), steps));
      }
    }
    return List.copyOf(findings);
  }

  private static Finding finding(String kind, String text, List<Step> steps) {
    return new Finding(Severity.INFO, Certainty.CERTAIN, "job-" + kind, text, steps);
  }
}
