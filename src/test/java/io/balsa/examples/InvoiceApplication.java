package io.balsa.examples;

import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application of ShedLock that does not know of Balsa. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
public class InvoiceApplication {
  private final Runnable mailer;

  InvoiceApplication(Runnable mailer) {
    this.mailer = mailer;
  }

  @Scheduled(fixedDelayString = "${invoices.delay:15m}")
  @SchedulerLock(name = "invoices", lockAtMostFor = "30m", lockAtLeastFor = "14m")
  public void sendInvoices() {
    mailer.run();
  }
}
