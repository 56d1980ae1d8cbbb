package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;

/** Gauges of a status that is sampled in the background, so that a scrape never waits for Balsa. */
final class StatusMetrics implements MeterBinder, AutoCloseable {
  private static final long MEMBER_INTERVAL_SECONDS = 1;
  private static final long CLIENT_INTERVAL_SECONDS = 5; // A cluster may have many clients.

  private final BalsaStore balsa;
  private final AtomicBoolean isSampling = new AtomicBoolean();
  private final ScheduledExecutorService sampler =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "balsa-metrics");
            thread.setDaemon(true);
            return thread;
          });
  private volatile Status status; // Null unless the last sample succeeded.

  StatusMetrics(BalsaStore balsa) {
    this.balsa = balsa;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    boolean isMember = balsa instanceof BalsaMember;
    gauge(
        registry,
        "balsa.has.leader",
        "1 if the member knows a leader",
        s -> s.leaderId().isPresent() ? 1 : 0);
    if (isMember) {
      gauge(registry, "balsa.is.leader", "1 if the member leads", s -> s.isLeader() ? 1 : 0);
    }
    gauge(registry, "balsa.term", "Raft term, which grows with each election", Status::term);
    gauge(registry, "balsa.revision", "Revision of the store", Status::revision);
    gauge(registry, "balsa.keys", "Keys in the store", Status::keys);
    gauge(
        registry,
        "balsa.quota.usage",
        "Live data as a fraction of the quota",
        s -> (double) s.liveBytes() / s.quotaBytes());
    gauge(
        registry,
        "balsa.failures.tolerated",
        "Voters that may still fail without a loss of quorum; -1 if the member reaches no quorum",
        s -> s.failuresTolerated().stream().asDoubleStream().findFirst().orElse(Double.NaN));
    gauge(
        registry,
        "balsa.silent.members",
        "Voters and learners that the member does not reach",
        s -> count(s, s.silentMembers()));
    gauge(
        registry,
        "balsa.foreign.members",
        "Members of other clusters that were recently in contact with the member",
        s -> count(s, s.foreignMembers()));
    gauge(
        registry,
        "balsa.backup.last.timestamp",
        "Time of the last good scheduled backup, in seconds since 1970",
        s -> s.lastBackup().map(time -> (double) time.getEpochSecond()).orElse(Double.NaN));
    gauge(
        registry,
        "balsa.backup.failures",
        "Failed attempts of the member to write a scheduled backup",
        s -> s.backupFailures().stream().asDoubleStream().findFirst().orElse(Double.NaN));
    gauge(registry, "balsa.warnings", "Problems that need an operator", s -> s.warnings().size());
    if (!isSampling.getAndSet(true)) { // An application may have several registries, or none.
      long interval = isMember ? MEMBER_INTERVAL_SECONDS : CLIENT_INTERVAL_SECONDS;
      sampler.scheduleWithFixedDelay(this::sample, 0, interval, TimeUnit.SECONDS);
    }
  }

  private void gauge(
      MeterRegistry registry, String name, String description, ToDoubleFunction<Status> value) {
    Gauge.builder(name, this, metrics -> metrics.read(value))
        .description(description)
        .register(registry);
  }

  /** NaN for a member whose release reports no redundancy: 0 would look healthy. */
  private static double count(Status status, List<?> members) {
    return status.failuresTolerated().isPresent() ? members.size() : Double.NaN;
  }

  private double read(ToDoubleFunction<Status> value) {
    Status last = status;
    return last == null ? Double.NaN : value.applyAsDouble(last);
  }

  private void sample() {
    try {
      status = balsa.status();
    } catch (RuntimeException e) { // The health indicator tells why.
      status = null;
    }
  }

  @Override
  public void close() {
    sampler.shutdownNow();
  }
}
