package io.balsa.gauges;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;

/** Defines the gauge that reports the partitions that an instance should work and does not. */
public final class PartitionGauges implements GaugeSampler.Source {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Supplier<Map<String, OptionalInt>> unworked;

  private PartitionGauges(Supplier<Map<String, OptionalInt>> unworked) {
    this.unworked = unworked;
  }

  /**
   * Creates a sampler of the gauges.
   *
   * @param unworked returns the number for each name, which is empty while it is unknown
   */
  public static GaugeSampler sampler(Supplier<Map<String, OptionalInt>> unworked) {
    return new GaugeSampler(
        "balsa-partition-metrics", new PartitionGauges(unworked), System::nanoTime);
  }

  @Override
  public Collection<GaugeDefinition> permanentGauges() {
    return List.of();
  }

  @Override
  public GaugeSampler.Sample read() {
    Map<GaugeDefinition, Double> values = new LinkedHashMap<>();
    unworked
        .get()
        .forEach(
            (name, count) ->
                values.put(
                    new GaugeDefinition(
                        "balsa.partitions.unworked",
                        "Partitions of this instance's share whose work is not running",
                        Map.of("name", name)),
                    count.isPresent() ? count.getAsInt() : Double.NaN));
    return new GaugeSampler.Sample(values, INTERVAL);
  }

  @Override
  public Duration retryInterval(RuntimeException failure) {
    return INTERVAL;
  }
}
