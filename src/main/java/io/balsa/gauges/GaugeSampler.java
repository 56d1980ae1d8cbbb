package io.balsa.gauges;

import io.balsa.threads.OwnThreads;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Samples a group of gauges on a background thread, so that a scrape never waits for Balsa. All
 * gauges are NaN while there is no recent successful sample. This class is thread-safe.
 */
public final class GaugeSampler implements AutoCloseable {
  // How long a sample stays valid while the request for the next sample hangs.
  private static final Duration GRACE = Duration.ofSeconds(30);

  /** Provides the gauges of one group, and their values. */
  interface Source {
    /** Returns the gauges that exist even before the first sample. */
    Collection<GaugeDefinition> permanentGauges();

    /** Reads the current values. This method may block. */
    Sample read();

    /** Returns the time until the next attempt after {@link #read} has failed. */
    Duration retryInterval(RuntimeException failure);
  }

  /** Holds the value of every gauge that exists now, and the time until the next sample. */
  record Sample(Map<GaugeDefinition, Double> values, Duration interval) {}

  private record Current(Map<GaugeDefinition, Double> values, long expiryNanos) {}

  private final Source source;
  private final LongSupplier nanos;
  private final ScheduledExecutorService executor;
  private volatile Current current; // Null unless the last sample succeeded.
  // The remaining fields are guarded by this. Each registry has its own meter for each gauge.
  private final Map<MeterRegistry, Map<GaugeDefinition, Gauge>> registries = new HashMap<>();
  private Set<GaugeDefinition> gauges;
  private boolean isStarted;

  GaugeSampler(String threadName, Source source, LongSupplier nanos) {
    this.source = source;
    this.nanos = nanos;
    this.gauges = new LinkedHashSet<>(source.permanentGauges());
    this.executor =
        Executors.newSingleThreadScheduledExecutor(task -> OwnThreads.daemon(threadName, task));
  }

  /** Adds the gauges to a registry, and keeps them there in step with the samples. */
  public synchronized void register(MeterRegistry registry) {
    update(registry, registries.computeIfAbsent(registry, absent -> new HashMap<>()));
  }

  /** Removes the gauges from a registry, if they are registered there. */
  public synchronized void unregister(MeterRegistry registry) {
    Map<GaugeDefinition, Gauge> meters = registries.remove(registry);
    if (meters != null) {
      meters.values().forEach(registry::remove);
    }
  }

  /** Starts the background thread, unless it has been started or closed before. */
  public synchronized void start() {
    if (!isStarted) {
      isStarted = true;
      sampleAfter(Duration.ZERO);
    }
  }

  private synchronized void sampleAfter(Duration delay) {
    if (!executor.isShutdown()) {
      var _ = // A sample catches its own failures.
          executor.schedule(() -> sampleAfter(sample()), delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Takes one sample on the calling thread, and returns the time until the next sample is due. */
  public Duration sample() {
    try {
      Sample sample = source.read();
      publish(sample);
      return sample.interval();
    } catch (RuntimeException e) { // Health checks report outages, so this logs nothing.
      current = null;
      return source.retryInterval(e);
    }
  }

  private synchronized void publish(Sample sample) {
    if (!isClosed()) {
      long expiryNanos = nanos.getAsLong() + sample.interval().plus(GRACE).toNanos();
      current = new Current(sample.values(), expiryNanos);
      gauges = sample.values().keySet();
      registries.forEach(this::update);
    }
  }

  private void update(MeterRegistry registry, Map<GaugeDefinition, Gauge> meters) {
    for (GaugeDefinition gauge : List.copyOf(meters.keySet())) {
      if (!gauges.contains(gauge)) {
        registry.remove(meters.remove(gauge));
      }
    }
    for (GaugeDefinition gauge : gauges) {
      meters.computeIfAbsent(gauge, absent -> add(registry, gauge));
    }
  }

  private Gauge add(MeterRegistry registry, GaugeDefinition gauge) {
    var builder = Gauge.builder(gauge.name(), () -> value(gauge)).description(gauge.description());
    gauge.tags().forEach(builder::tag);
    return builder.register(registry);
  }

  private double value(GaugeDefinition gauge) {
    Current last = current;
    return last == null || nanos.getAsLong() - last.expiryNanos() > 0
        ? Double.NaN
        : last.values().getOrDefault(gauge, Double.NaN);
  }

  /** Returns whether sampling has ended. */
  public boolean isClosed() {
    return executor.isShutdown();
  }

  /** Ends the sampling, without waiting for its thread. The gauges stay registered, and are NaN. */
  @Override
  public synchronized void close() {
    executor.shutdownNow();
    current = null;
  }
}
