package io.balsa.examples;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Job;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A job that runs once per period, however many instances schedule it. */
@Component
class ReportJob {
  private final Job job;
  private final Archive archive;

  ReportJob(BalsaStore balsa, Archive archive, @Value("${report.period:1h}") Duration period) {
    this.job = balsa.job("report", period);
    this.archive = archive;
  }

  @Scheduled(fixedDelayString = "${report.delay:1m}")
  void run() {
    job.runIfDue(
        run -> {
          long token = run.fencingToken();
          archive.addReport(archive.lastReport(token) + 1, token);
        });
  }
}
