package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.JobHandle;
import io.balsa.jdk.Routine;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class BillingJobsTest {
  private record Invoice(Instant from, Instant to) {}

  @Test
  void theInvoicesLeaveNoGapThoughTheDatabaseFails() {
    List<Invoice> invoices = new CopyOnWriteArrayList<>();
    AtomicInteger calls = new AtomicInteger();
    BillingJobs.Billing billing =
        new BillingJobs.Billing() {
          @Override
          public Iterable<String> customers() {
            if (calls.incrementAndGet() == 2) {
              throw new IllegalStateException("no database");
            }
            return List.of("acme");
          }

          @Override
          public void bill(String customer, Instant from, Instant to, long fencingToken) {
            invoices.add(new Invoice(from, to));
          }
        };

    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      Routine routine = new BillingJobs().monthlyBilling(balsa, billing, "* * * * * *");
      until(() -> invoices.size() >= 2);
      routine.close();
    }

    assertThat(invoices.get(0).from()).isEqualTo("2026-12-01T02:00:00Z");
    assertThat(invoices.get(1).from()).isEqualTo(invoices.get(0).to());
    assertThat(invoices.get(1).to().toEpochMilli() % 1_000).isZero();
  }

  @Test
  void aTestTriggersTheMonthlyJob() {
    List<String> billed = new CopyOnWriteArrayList<>();
    BillingJobs.Billing billing =
        new BillingJobs.Billing() {
          @Override
          public Iterable<String> customers() {
            return List.of("acme");
          }

          @Override
          public void bill(String customer, Instant from, Instant to, long fencingToken) {
            billed.add(customer);
          }
        };
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      new BillingJobs().monthlyBilling(balsa, billing, "0 0 3 1 * *");

      JobHandle job = balsa.job("billing");
      job.runNow();
      until(() -> job.info().lastSuccess().isPresent());
    }
    assertThat(billed).containsExactly("acme");
  }
}
