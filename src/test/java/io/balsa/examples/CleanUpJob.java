package io.balsa.examples;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import java.time.Duration;
import java.time.ZoneId;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;

/** The job of docs/spring.md that replaces a {@code @Scheduled} method. */
@Configuration(proxyBeanMethods = false)
class CleanUpJob {
  /** The application's own service. */
  interface Carts {
    void deleteAbandoned();
  }

  @Bean
  Routine cleanUp(BalsaStore balsa, Carts carts, @Value("${cleanup.cron}") String cron) {
    if (cron.equals(Scheduled.CRON_DISABLED)) {
      return null;
    }
    return balsa
        .job("cleanup", CronExpression.parse(cron)::next)
        .zone(ZoneId.of("Europe/Madrid"))
        .startWithin(Duration.ofHours(1))
        .schedule(run -> carts.deleteAbandoned());
  }
}
