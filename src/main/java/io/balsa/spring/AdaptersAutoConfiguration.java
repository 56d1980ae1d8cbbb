package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Adapts the application's {@link BalsaStore} to those optional parts of Spring that are present.
 * Each nested class is loaded only if its library is. None is a {@code @Configuration}, so that a
 * component scan cannot pick it up without the conditions of this class.
 */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnProperty(BalsaProperties.SWITCH)
@ConditionalOnSingleCandidate(BalsaStore.class)
final class AdaptersAutoConfiguration {
  // The rule of ConditionalOnEnabledHealthIndicator, which also moved in Spring Boot 4.
  private static final String IS_HEALTH_ENABLED =
      "'${management.health.balsa.enabled:${management.health.defaults.enabled:true}}'"
          + " matches '(?i)true|on|yes|1'";
  private static final String BOOT_4_HEALTH =
      "org.springframework.boot.health.contributor.HealthIndicator";
  private static final String HEALTH = "balsaHealthIndicator";

  private static QuorumProbe probe(
      BalsaStore balsa, Environment environment, ObjectProvider<MemberReadiness> readiness) {
    return new QuorumProbe(
        balsa, new BalsaProperties(environment).healthTimeout(), readiness.getIfAvailable());
  }

  @ConditionalOnClass(name = BOOT_4_HEALTH)
  @ConditionalOnExpression(IS_HEALTH_ENABLED)
  static final class Boot4Health {
    @Bean(HEALTH)
    @ConditionalOnMissingBean(name = {HEALTH, "balsaHealthContributor"})
    HealthIndicator indicator(
        BalsaStore balsa, Environment environment, ObjectProvider<MemberReadiness> readiness) {
      QuorumProbe probe = probe(balsa, environment, readiness);
      return () -> {
        QuorumProbe.Result result = probe.run();
        return Health.status(result.status()).withDetails(result.details()).build();
      };
    }
  }

  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  @ConditionalOnMissingClass(BOOT_4_HEALTH)
  @ConditionalOnExpression(IS_HEALTH_ENABLED)
  static final class Boot3Health {
    @Bean(HEALTH)
    @ConditionalOnMissingBean(name = {HEALTH, "balsaHealthContributor"})
    org.springframework.boot.actuate.health.HealthIndicator indicator(
        BalsaStore balsa, Environment environment, ObjectProvider<MemberReadiness> readiness) {
      QuorumProbe probe = probe(balsa, environment, readiness);
      return () -> {
        QuorumProbe.Result result = probe.run();
        return org.springframework.boot.actuate.health.Health.status(result.status())
            .withDetails(result.details())
            .build();
      };
    }
  }

  @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
  static final class Metrics {
    @Bean
    StatusMetrics balsaMetrics(BalsaStore balsa) {
      return new StatusMetrics(balsa);
    }
  }

  @ConditionalOnClass(name = Locks.REGISTRY)
  static final class Locks {
    static final String REGISTRY = "org.springframework.integration.support.locks.LockRegistry";

    @Bean
    @ConditionalOnMissingBean(type = REGISTRY)
    BalsaLockRegistry balsaLockRegistry(BalsaStore balsa, Environment environment) {
      return new BalsaProperties(environment)
          .lockTtl()
          .map(ttl -> new BalsaLockRegistry(balsa, ttl))
          .orElseGet(() -> new BalsaLockRegistry(balsa));
    }
  }
}
