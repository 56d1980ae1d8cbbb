package io.balsa.api.http;

import io.balsa.api.EtcdVersion;
import io.balsa.engine.request.Reply.Agreement;
import io.balsa.engine.request.Reply.Certificate;
import io.balsa.engine.request.Reply.Counters;
import io.balsa.engine.request.Reply.Link;
import io.balsa.engine.request.Reply.MemberStatus;
import io.balsa.engine.request.Reply.Memory;
import io.balsa.engine.request.Reply.Progress;
import io.balsa.engine.request.Reply.Share;
import io.balsa.engine.request.Reply.Wal;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.protocol.HexId;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The page {@code /metrics}: the state of the member and the metrics of its registry. All figures
 * of the member come from one status, so that they belong together. What etcd has too is there
 * under both names.
 */
final class MemberMetrics {
  static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private static final double MICROS_PER_SECOND = 1e6;
  private static final double MILLIS_PER_SECOND = 1e3;

  private final List<MetricSnapshot> metrics = new ArrayList<>();

  private MemberMetrics() {}

  /**
   * The page in the text format of Prometheus.
   *
   * @param status null if the replica did not answer
   */
  static Buffer page(MemberStatus status, String version, PrometheusRegistry registry) {
    MemberMetrics page = new MemberMetrics();
    page.gauge("balsa_answers", "Whether the replica responded to this scrape", status != null);
    if (status != null) {
      page.consensus(status, version);
      page.agreement(status);
      page.store(status);
      page.memory(status.memory());
      page.wal(status.wal());
      page.counters(status.counters());
      page.surroundings(status);
    }
    registry.scrape().forEach(page.metrics::add);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create()
          .write(text, new MetricSnapshots(page.metrics), EscapingScheme.DEFAULT);
    } catch (IOException e) {
      throw new UncheckedIOException("writes to memory only", e);
    }
    return Buffer.buffer(text.toByteArray());
  }

  private void consensus(MemberStatus status, String version) {
    String self = HexId.format(status.self().id());
    Labels identity =
        Labels.of(
            "cluster",
            HexId.format(status.clusterId()),
            "member",
            self,
            "name",
            status.self().name(),
            "version",
            version);
    labelled("balsa_info", "Cluster, member, name and version, as labels", identity);
    labelled("etcd_server_id", "Id of this member, as a label", Labels.of("server_id", self));
    labelled(
        "etcd_server_version",
        "Version of etcd that this member is compatible with, as a label",
        Labels.of("server_version", EtcdVersion.SERVER));
    labelled(
        "etcd_cluster_version",
        "Version of etcd that the cluster is compatible with, as a label",
        Labels.of("cluster_version", EtcdVersion.CLUSTER.replaceFirst("\\.0$", "")));
    gauge(
        "balsa_has_leader",
        "etcd_server_has_leader",
        "Whether a leader is known",
        status.leader() == null ? 0 : 1);
    gauge(
        "balsa_is_leader",
        "etcd_server_is_leader",
        "Whether this member is the leader",
        status.leader() != null && status.leader().id() == status.self().id() ? 1 : 0);
    gauge(
        "balsa_is_learner",
        "etcd_server_is_learner",
        "Whether this member is a non-voting learner",
        status.self().learner() ? 1 : 0);
    gauge("balsa_live", "Whether /livez succeeds", status.live().isEmpty());
    gauge("balsa_ready", "Whether /readyz succeeds", status.ready().isEmpty());
    gauge("balsa_term", "Current term", status.term());
    gauge(
        "balsa_commit_index",
        "etcd_server_proposals_committed_total",
        "Commit index",
        status.commitIndex());
    gauge(
        "balsa_applied_index",
        "etcd_server_proposals_applied_total",
        "Applied index",
        status.appliedIndex());
    // Only the leader knows the progress of the members. So no index of one scrape is compared with
    // one of another.
    if (!status.progress().isEmpty()) {
      members(
          "balsa_member_reachable",
          "Whether the leader has heard from the member recently; on the leader only",
          status.progress(),
          member -> member.recentActive() ? 1 : 0);
      members(
          "balsa_member_entries_behind",
          "Committed entries that the member has not stored yet; on the leader only",
          status.progress(),
          member -> Math.max(0, status.commitIndex() - member.match()));
    }
  }

  private void store(MemberStatus status) {
    gauge(
        "balsa_revision",
        "etcd_debugging_mvcc_current_revision",
        "Current revision of the store",
        status.revision());
    gauge(
        "balsa_compact_revision",
        "etcd_debugging_mvcc_compact_revision",
        "Compaction revision, the oldest that can be read",
        status.compactRevision());
    gauge("balsa_store_keys", "etcd_debugging_mvcc_keys_total", "Live keys", status.store().keys());
    gauge(
        "balsa_store_revisions",
        "Key versions in the store, including history",
        status.store().revisions());
    gauge(
        "balsa_store_bytes",
        "etcd_mvcc_db_total_size_in_bytes",
        "Bytes of the value files on disk",
        status.store().bytes());
    gauge(
        "balsa_store_in_use_bytes",
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Bytes of the value files that can still be read or watched; the rest is freed later",
        status.store().inUseBytes());
    gauge(
        "balsa_store_live_bytes",
        "Estimated bytes of live keys and values, which count against the quota",
        status.store().liveBytes());
    gauge(
        "etcd_server_quota_backend_bytes",
        "Quota of live keys and values, in bytes",
        status.store().quotaBytes());
    gauge("balsa_disk_log_bytes", "Bytes of the log on disk", status.disk().logBytes());
    gauge(
        "balsa_disk_snapshot_bytes",
        "Bytes of the snapshots on disk",
        status.disk().snapshotBytes());
    gauge("balsa_disk_free_bytes", "Free bytes on the data disk", status.disk().freeBytes());
    gauge("balsa_disk_full", "Whether writes are refused for lack of space", status.disk().full());
  }

  private void agreement(MemberStatus status) {
    Agreement agreement = status.agreement();
    gauge(
        "balsa_cluster_version",
        "Cluster version, agreed through the log",
        agreement.clusterVersion());
    gauge(
        "balsa_hash_agreed_index",
        "Last index at which this member's state hash was found equal to the majority's",
        agreement.agreedIndex());
    gauge(
        "balsa_hash_diverged_index",
        "Index since which this member's state hash differs from the majority's; 0 if it does not",
        agreement.divergedIndex(status.self().id()));
    gauge(
        "balsa_hash_undecided",
        "Whether state hashes differ and no majority agrees on one",
        agreement.undecided());
  }

  private void memory(Memory memory) {
    gauge(
        "balsa_memory_index_bytes",
        "Heap bytes of the index, excluding values",
        memory.indexBytes());
    gauge("balsa_memory_value_bytes", "Heap bytes of cached values", memory.valueBytes());
    gauge(
        "balsa_memory_budget_bytes",
        "Memory budget of this member, in bytes",
        memory.budgetBytes());
    gauge(
        "balsa_memory_index_limit_bytes",
        "Smallest index share among the members; beyond it puts are refused",
        memory.indexBytesMax());
    GaugeSnapshot.Builder limits =
        GaugeSnapshot.builder()
            .name("balsa_memory_share_limit_bytes")
            .help("Size of this share of the memory budget");
    GaugeSnapshot.Builder uses =
        GaugeSnapshot.builder()
            .name("balsa_memory_share_used_bytes")
            .help("Bytes used in this share of the memory budget");
    for (Share share : memory.shares()) {
      limits.dataPoint(point(share.limitBytes(), "share", share.name()));
      share.usedBytes().ifPresent(bytes -> uses.dataPoint(point(bytes, "share", share.name())));
    }
    metrics.add(limits.build());
    metrics.add(uses.build());
    ResidentMemory.bytes()
        .ifPresent(
            bytes -> gauge("process_resident_memory_bytes", "Resident memory in bytes", bytes));
  }

  private void wal(Wal wal) {
    counter("balsa_wal_fsyncs_total", "WAL fsync calls", wal.fsyncs());
    counter("balsa_wal_entries_total", "Entries written to the log", wal.entries());
    counter("balsa_wal_bytes_total", "Bytes written to the log", wal.bytes());
    metrics.add(
        GaugeSnapshot.builder()
            .name("balsa_wal_fsync_seconds")
            .help("WAL fsync latency since startup")
            .dataPoint(point(wal.fsyncMicrosP50() / MICROS_PER_SECOND, "quantile", "0.5"))
            .dataPoint(point(wal.fsyncMicrosP99() / MICROS_PER_SECOND, "quantile", "0.99"))
            .dataPoint(point(wal.fsyncMicrosMax() / MICROS_PER_SECOND, "quantile", "1"))
            .build());
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    long millis = 1;
    long before = 0;
    for (long within : wal.fsyncsWithin()) {
      buckets.bucket(millis / MILLIS_PER_SECOND, within - before);
      before = within;
      millis *= 2;
    }
    buckets.bucket(Double.POSITIVE_INFINITY, wal.fsyncs() - before);
    metrics.add(
        HistogramSnapshot.builder()
            .name("etcd_disk_wal_fsync_duration_seconds")
            .help("WAL fsync latency")
            .dataPoint(
                HistogramDataPointSnapshot.builder()
                    .classicHistogramBuckets(buckets.build())
                    .sum(wal.fsyncMicrosSum() / MICROS_PER_SECOND)
                    .build())
            .build());
  }

  private void counters(Counters counters) {
    counter(
        "balsa_leader_changes_total",
        "etcd_server_leader_changes_seen_total",
        "Leader changes seen by this member",
        counters.leaderChanges());
    gauge(
        "balsa_proposals_pending",
        "etcd_server_proposals_pending",
        "Pending proposals of this member",
        counters.proposalsPending());
    counter(
        "balsa_proposals_applied_total",
        "Applied proposals of this member",
        counters.proposalsApplied());
    counter(
        "balsa_proposals_failed_total",
        "etcd_server_proposals_failed_total",
        "Failed proposals of this member",
        counters.proposalsFailed());
    counter("balsa_reads_total", "Reads served", counters.readsServed());
    gauge("balsa_watches", "etcd_debugging_mvcc_watcher_total", "Open watches", counters.watches());
    counter(
        "balsa_watches_cut_off_total",
        "Watches cancelled because the client was too slow",
        counters.watchesCutOff());
    gauge("balsa_leases", "Leases", counters.leases());
    counter(
        "balsa_leases_expired_total",
        "etcd_debugging_server_lease_expired_total",
        "Leases expired",
        counters.leasesExpired());
    counter("balsa_snapshots_taken_total", "Snapshots taken", counters.snapshotsTaken());
    counter(
        "balsa_snapshots_installed_total",
        "Snapshots received from a leader",
        counters.snapshotsInstalled());
  }

  /** All warnings that a member can give are there, so that an alert on one has a series. */
  private void surroundings(MemberStatus status) {
    GaugeSnapshot.Builder warnings =
        GaugeSnapshot.builder()
            .name("balsa_warning")
            .help("Whether this warning is active; see /v1/status for details");
    for (String name : Warning.NAMES) {
      boolean isGiven = status.warnings().stream().anyMatch(given -> given.name().equals(name));
      warnings.dataPoint(point(isGiven ? 1 : 0, "warning", name));
    }
    metrics.add(warnings.build());
    GaugeSnapshot.Builder certificates =
        GaugeSnapshot.builder()
            .name("balsa_certificate_expiry_seconds")
            .help("Expiry of this port's certificate, in Unix time");
    for (Certificate certificate : status.surroundings().certificates()) {
      certificates.dataPoint(
          point(certificate.endsMillis() / MILLIS_PER_SECOND, "port", certificate.port()));
    }
    GaugeSnapshot.Builder clocks =
        GaugeSnapshot.builder()
            .name("balsa_clock_offset_seconds")
            .help("Clock skew: how far the peer's clock is ahead of this member's");
    GaugeSnapshot.Builder connections =
        GaugeSnapshot.builder()
            .name("balsa_peer_connected")
            .help("Whether this member is connected to the peer");
    for (Link link : status.surroundings().links()) {
      String member = HexId.format(link.member());
      clocks.dataPoint(point(link.clockAheadMillis() / MILLIS_PER_SECOND, "member", member));
      connections.dataPoint(point(link.connected() ? 1 : 0, "member", member));
    }
    List.of(certificates, clocks, connections).forEach(metric -> metrics.add(metric.build()));
  }

  private void members(
      String name, String help, List<Progress> members, ToLongFunction<Progress> value) {
    GaugeSnapshot.Builder metric = GaugeSnapshot.builder().name(name).help(help);
    for (Progress member : members) {
      metric.dataPoint(point(value.applyAsLong(member), "member", HexId.format(member.member())));
    }
    metrics.add(metric.build());
  }

  private void labelled(String name, String help, Labels labels) {
    gauge(name, help, GaugeDataPointSnapshot.builder().value(1).labels(labels).build());
  }

  private void gauge(String name, String etcdName, String help, long value) {
    gauge(name, help, value);
    gauge(etcdName, help, value);
  }

  private void gauge(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  private void gauge(String name, String help, long value) {
    gauge(name, help, point(value));
  }

  private void gauge(String name, String help, GaugeDataPointSnapshot point) {
    metrics.add(GaugeSnapshot.builder().name(name).help(help).dataPoint(point).build());
  }

  private static GaugeDataPointSnapshot point(double value, String... labels) {
    return GaugeDataPointSnapshot.builder().value(value).labels(Labels.of(labels)).build();
  }

  private void counter(String name, String etcdName, String help, long value) {
    counter(name, help, value);
    counter(etcdName, help, value);
  }

  private void counter(String name, String help, long value) {
    metrics.add(
        CounterSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(CounterDataPointSnapshot.builder().value(value).build())
            .build());
  }
}
