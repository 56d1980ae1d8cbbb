package io.balsa.examples.reports;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Has a nightly job, and a task under ShedLock. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableSchedulerLock(defaultLockAtMostFor = "30m")
class ReportsApplication {
  /** Remembers what the application has done. */
  static class Reports {
    private final List<Instant> written = new CopyOnWriteArrayList<>();
    private int mailings;

    List<Instant> written() {
      return written;
    }

    @SchedulerLock(name = "mail", lockAtLeastFor = "10m")
    public void mail() {
      mailings++;
    }

    int mailings() {
      return mailings;
    }
  }

  @Bean
  Reports reports() {
    return new Reports();
  }

  @Bean
  Routine nightlyReport(BalsaStore balsa, Reports reports) {
    return balsa
        .job("report", LocalTime.of(3, 0))
        .schedule(run -> reports.written().add(run.periodStart()));
  }
}
