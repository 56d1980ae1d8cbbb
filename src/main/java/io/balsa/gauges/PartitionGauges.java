package io.balsa.gauges;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Defines the gauges of the partitions that an instance works, and of those that it should work and
 * does not.
 */
public final class PartitionGauges implements GaugeSampler.Source {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Supplier<Map<String, Integer>> owned;
  private final Supplier<Map<String, OptionalInt>> unworked;

  private PartitionGauges(
      Supplier<Map<String, Integer>> owned, Supplier<Map<String, OptionalInt>> unworked) {
    this.owned = owned;
    this.unworked = unworked;
  }

  /**
   * Creates a sampler of the gauges.
   *
   * @param owned returns the number for each name
   * @param unworked returns the number for each name, which is empty while it is unknown
   */
  public static GaugeSampler sampler(
      Supplier<Map<String, Integer>> owned, Supplier<Map<String, OptionalInt>> unworked) {
    return new GaugeSampler(
        "balsa-partition-metrics", new PartitionGauges(owned, unworked), System::nanoTime);
  }

  @Override
  public Collection<GaugeDefinition> permanentGauges() {
    return List.of();
  }

  @Override
  public GaugeSampler.Sample read() {
    Map<GaugeDefinition, Double> values = new LinkedHashMap<>();
    owned
        .get()
        .forEach(
            (name, count) ->
                values.put(
                    new GaugeDefinition(
                        "balsa.partitions.owned",
                        "Partitions that this instance works",
                        Map.of("name", name)),
                    count.doubleValue()));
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
