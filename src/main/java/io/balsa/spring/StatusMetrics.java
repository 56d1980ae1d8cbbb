package io.balsa.spring;

import io.balsa.gauges.GaugeSampler;
import io.balsa.gauges.StatusGauges;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Publishes the {@link StatusGauges} of a store to Micrometer. */
final class StatusMetrics implements MeterBinder, AutoCloseable {
  private final GaugeSampler sampler;

  StatusMetrics(BalsaStore balsa) {
    sampler =
        StatusGauges.sampler(
            () -> balsa.status().toString(),
            () -> balsa.badValues().size(),
            balsa instanceof BalsaMember);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    sampler.register(registry);
    sampler.start();
  }

  @Override
  public void close() {
    sampler.close();
  }
}
