package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** Registers the gauges for scheduled jobs and partitions if Micrometer is on the class path. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnProperty(BalsaProperties.SWITCH)
@ConditionalOnSingleCandidate(BalsaStore.class)
@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
final class JobMetricsAutoConfiguration {
  @Bean
  JobMetrics balsaJobMetrics(BalsaStore balsa) {
    return new JobMetrics(balsa::jobs, System::nanoTime);
  }

  @Bean
  PartitionMetrics balsaPartitionMetrics(BalsaStore balsa) {
    return new PartitionMetrics(balsa);
  }
}
