package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.InvoiceApplication;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests ShedLock's annotations with the auto-configured lock provider. */
class SchedulerLockTest {
  @TempMember(small = true)
  private static TestMember server;

  @Test
  void aScheduledMethodRunsOnOneInstanceAndStaysLockedAfterItHasStopped() {
    AtomicInteger runs = new AtomicInteger();
    ApplicationContextRunner instance =
        Contexts.client(server.url())
            .withUserConfiguration(InvoiceApplication.class)
            .withBean(Runnable.class, () -> runs::incrementAndGet);

    instance.run(
        first -> {
          until(() -> runs.get() == 1);
          instance.run(second -> second.getBean(InvoiceApplication.class).sendInvoices());
        });
    instance.run(
        third -> {
          third.getBean(InvoiceApplication.class).sendInvoices();
          assertThat(runs).hasValue(1);

          third.getBean(BalsaStore.class).delete("balsa/shedlock/invoices");
          third.getBean(InvoiceApplication.class).sendInvoices();
          until(() -> runs.get() == 2);
        });
  }

  @Test
  void theProviderOfTheApplicationWins() {
    Contexts.client(Ports.freeUrl())
        .withBean("own", LockProvider.class, () -> configuration -> Optional.empty())
        .run(
            context -> assertThat(context).getBeanNames(LockProvider.class).containsExactly("own"));
  }
}
