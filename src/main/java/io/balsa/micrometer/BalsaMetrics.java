package io.balsa.micrometer;

import io.balsa.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.spi.InternalClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Binds Balsa's gauges of the cluster, its jobs and its partitions, such as {@code balsa.warnings}
 * and {@code balsa.job.warning}, to a Micrometer registry:
 *
 * <pre>{@code
 * BalsaMetrics metrics = BalsaMetrics.of(member);
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Three daemon threads sample the values, so neither a scrape nor an event loop waits for the
 * cluster. A gauge is NaN while it has no recent sample. If the client or its Vert.x is closed, or
 * the member stops, the binder {@linkplain #close closes} itself at its next sample.
 *
 * <p>A registry shows the gauges of one binder at a time: the last that was bound and has not been
 * closed. So every instance of a verticle may bind its own, and a redeployed verticle replaces the
 * gauges of its predecessor. This class is thread-safe.
 */
public final class BalsaMetrics implements MeterBinder, AutoCloseable {
  // The open binders of each registry, in the order in which they were bound. Only the last has its
  // gauges registered, because Micrometer ignores a second gauge with the same name and tags.
  private static final Map<MeterRegistry, Deque<ClientGauges>> BOUND = new HashMap<>();

  private final ClientGauges gauges;

  private BalsaMetrics(BalsaClient client, boolean isMember) {
    if (!(Objects.requireNonNull(client, "client") instanceof InternalClient internal)) {
      throw new IllegalArgumentException(
          "client: found a " + client.getClass().getName() + ", expected a client made by Balsa");
    }
    this.gauges = new ClientGauges(internal, isMember, this::close);
  }

  /** Creates a binder for an embedded member, whose status is sampled every second. */
  public static BalsaMetrics of(Balsa member) {
    return new BalsaMetrics(member.client(), /* isMember= */ true);
  }

  /**
   * Creates a binder for a client. It samples the status of the responding member every 5 s, and
   * has no gauge {@code balsa.is.leader}.
   *
   * @throws IllegalArgumentException if the client is the application's own implementation
   */
  public static BalsaMetrics of(BalsaClient client) {
    return new BalsaMetrics(client, /* isMember= */ false);
  }

  /** Registers the gauges, and starts the sampling. It has no effect on a closed binder. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Objects.requireNonNull(registry, "registry");
    synchronized (BOUND) {
      if (gauges.isClosed()) {
        return;
      }
      Deque<ClientGauges> binders = BOUND.computeIfAbsent(registry, absent -> new ArrayDeque<>());
      binders.forEach(each -> each.unregister(registry));
      binders.remove(gauges);
      binders.addLast(gauges);
      gauges.register(registry);
    }
  }

  /** Ends the sampling, and removes the gauges from all registries. The client stays open. */
  @Override
  public void close() {
    synchronized (BOUND) {
      gauges.close();
      BOUND.forEach(
          (registry, binders) -> {
            gauges.unregister(registry);
            if (binders.remove(gauges) && !binders.isEmpty()) {
              binders.getLast().register(registry);
            }
          });
      BOUND.values().removeIf(Deque::isEmpty);
    }
  }
}
