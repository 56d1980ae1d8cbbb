package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.spring.BalsaAutoConfiguration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the manual's jobs {@link CronJob} and {@link CleanUpJob}. */
@Tag("extended")
class CronJobsTest {
  @Test
  void theJobWithoutSpringIsDueInItsZone() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      CronJob.scheduleReport(balsa, () -> {});

      until(() -> !balsa.jobs().isEmpty());
      ZonedDateTime next =
          balsa.jobs().get(0).next().orElseThrow().atZone(ZoneId.of("Europe/Madrid"));
      assertThat(next.toLocalTime()).isEqualTo(LocalTime.of(2, 30));
      assertThat(next.getDayOfWeek().getValue()).isLessThan(6);
    }
  }

  @Test
  void aHyphenSwitchesTheSpringJobOff() {
    AtomicInteger runs = new AtomicInteger();
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
            .withUserConfiguration(CleanUpJob.class)
            .withBean(CleanUpJob.Carts.class, () -> runs::incrementAndGet)
            .withPropertyValues("balsa.autoconfigure=temporary");

    application
        .withPropertyValues("cleanup.cron=-")
        .run(context -> assertThat(context.getBean(BalsaStore.class).jobs()).isEmpty());
    application
        .withPropertyValues("cleanup.cron=* * * * * *")
        .run(context -> until(() -> runs.get() > 0));
  }
}
