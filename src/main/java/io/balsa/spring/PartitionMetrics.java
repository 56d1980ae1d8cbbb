package io.balsa.spring;

import io.balsa.gauges.GaugeSampler;
import io.balsa.gauges.PartitionGauges;
import io.balsa.jdk.BalsaStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Publishes the {@link PartitionGauges} of a store to Micrometer. */
final class PartitionMetrics implements MeterBinder, AutoCloseable {
  private final GaugeSampler sampler;

  PartitionMetrics(BalsaStore balsa) {
    sampler = PartitionGauges.sampler(balsa::ownedPartitions, balsa::unworkedPartitions);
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
