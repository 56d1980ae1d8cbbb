package io.balsa.spring;

import io.balsa.gauges.GaugeSampler;
import io.balsa.gauges.JobFigures;
import io.balsa.gauges.JobGauges;
import io.balsa.jdk.JobInfo;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Publishes the {@link JobGauges} of a store to Micrometer. */
final class JobMetrics implements MeterBinder, AutoCloseable {
  private final GaugeSampler sampler;

  JobMetrics(Supplier<List<JobInfo>> lister, LongSupplier nanos) {
    sampler =
        JobGauges.sampler(() -> lister.get().stream().map(JobMetrics::figures).toList(), nanos);
  }

  private static JobFigures figures(JobInfo job) {
    return new JobFigures(
        job.name(),
        job.holder().isPresent(),
        job.isPaused(),
        job.pausedAt().map(Instant::toEpochMilli).orElse(null),
        job.lastSuccess()
            .map(run -> new JobFigures.Run(run.started().toEpochMilli(), run.duration().toMillis()))
            .orElse(null),
        job.failures(),
        job.missed(),
        job.warnings().keySet());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    register(registry);
    sampler.start();
  }

  /** Registers the gauges like {@link #bindTo}, but does not start sampling. */
  void register(MeterRegistry registry) {
    sampler.register(registry);
  }

  /** Lists the jobs, and returns the time until it should be called again. */
  Duration sample() {
    return sampler.sample();
  }

  @Override
  public void close() {
    sampler.close();
  }
}
