package io.balsa.examples;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.FencedLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A scheduled job that one instance at a time may run. */
@Component
class ReportJob {
  private final FencedLock lock;
  private final Archive archive;

  ReportJob(BalsaStore balsa, Archive archive) {
    this.lock = balsa.lock("report");
    this.archive = archive;
  }

  @Scheduled(fixedDelayString = "${report.delay:1m}")
  void run() {
    if (lock.tryLock()) {
      try {
        long token = lock.fencingToken();
        archive.addReport(archive.lastReport(token) + 1, token);
      } finally {
        lock.unlock();
      }
    }
  }
}
