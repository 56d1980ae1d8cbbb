package io.balsa.api.http;

import io.balsa.api.EtcdVersion;
import io.balsa.engine.request.Reply.Agreement;
import io.balsa.engine.request.Reply.BackupState;
import io.balsa.engine.request.Reply.Certificate;
import io.balsa.engine.request.Reply.Counters;
import io.balsa.engine.request.Reply.Link;
import io.balsa.engine.request.Reply.Machine;
import io.balsa.engine.request.Reply.MachineUse;
import io.balsa.engine.request.Reply.Management;
import io.balsa.engine.request.Reply.MemberStatus;
import io.balsa.engine.request.Reply.Memory;
import io.balsa.engine.request.Reply.Progress;
import io.balsa.engine.request.Reply.Share;
import io.balsa.engine.request.Reply.Silent;
import io.balsa.engine.request.Reply.Wal;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.port.ApiOptions;
import io.balsa.port.MetricsText;
import io.balsa.port.MetricsText.Bucket;
import io.balsa.port.MetricsText.Distribution;
import io.balsa.port.MetricsText.Sample;
import io.balsa.protocol.HexId;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The page {@code /metrics}: the state of the member and the metrics of its registry. All figures
 * of the member come from one status, so that they belong together. What etcd has too is there
 * under both names.
 */
final class MemberMetrics {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double MICROS_PER_SECOND = 1e6;
  private static final double MILLIS_PER_SECOND = 1e3;

  private final MetricsText metrics = new MetricsText();

  private MemberMetrics() {}

  /**
   * The page in the text format of Prometheus.
   *
   * @param status null if the replica did not answer
   */
  static Buffer page(MemberStatus status, ApiOptions options) {
    MemberMetrics page = new MemberMetrics();
    page.gauge("balsa_answers", "Whether the replica responded to this scrape", status != null);
    if (status != null) {
      page.consensus(status, options.version());
      page.redundancy(status);
      page.management(status.management());
      page.agreement(status);
      page.store(status);
      page.memory(status.memory());
      page.wal(status.wal());
      page.counters(status.counters());
      page.machines(status.machines());
      page.surroundings(status);
      status.surroundings().backups().ifPresent(page::backups);
    }
    options.moreMetrics().accept(page.metrics);
    options.metrics().addTo(page.metrics);
    String text = page.metrics.toString();
    return Buffer.buffer(text.getBytes(StandardCharsets.UTF_8)); // Of a string it takes more room.
  }

  private void consensus(MemberStatus status, String version) {
    String self = HexId.format(status.self().id());
    labelled(
        "balsa_info",
        "Cluster, member, name and version, as labels",
        "cluster",
        HexId.format(status.clusterId()),
        "member",
        self,
        "name",
        status.self().name(),
        "version",
        version);
    labelled("etcd_server_id", "Id of this member, as a label", "server_id", self);
    labelled(
        "etcd_server_version",
        "Version of etcd that this member is compatible with, as a label",
        "server_version",
        EtcdVersion.SERVER);
    labelled(
        "etcd_cluster_version",
        "Version of etcd that the cluster is compatible with, as a label",
        "cluster_version",
        EtcdVersion.CLUSTER.replaceFirst("\\.0$", ""));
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

  private void redundancy(MemberStatus status) {
    gauge(
        "balsa_failures_tolerated",
        "Working voters that may still fail without a loss of quorum; -1 if this member reaches no quorum",
        status.tolerance().failures());
    List<Sample> silent = new ArrayList<>();
    for (Silent member : status.tolerance().silent()) {
      silent.add(
          Sample.of(
              member.sinceMillis() / MILLIS_PER_SECOND, "member", HexId.format(member.member())));
    }
    metrics.gauge(
        "balsa_member_silent_since_seconds",
        "Since when this member has not reached the member, in Unix time; only while it is silent",
        silent);
    gauge(
        "balsa_foreign_members",
        "Members of other clusters that were recently in contact with this member",
        status.surroundings().foreign().size());
  }

  private void management(Management management) {
    gauge("balsa_managed", "Whether the cluster manages its own members", management.isManaged());
    metrics.counter(
        "balsa_membership_steps_total",
        "Automatic membership steps in the cluster's life; alike on all members",
        management.stepCounts().entrySet().stream()
            .map(count -> Sample.of(count.getValue(), "kind", count.getKey()))
            .toList());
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
    List<Sample> limits = new ArrayList<>();
    List<Sample> uses = new ArrayList<>();
    for (Share share : memory.shares()) {
      limits.add(Sample.of(share.limitBytes(), "share", share.name()));
      share.usedBytes().ifPresent(bytes -> uses.add(Sample.of(bytes, "share", share.name())));
    }
    metrics.gauge(
        "balsa_memory_share_limit_bytes", "Size of this share of the memory budget", limits);
    metrics.gauge(
        "balsa_memory_share_used_bytes", "Bytes used in this share of the memory budget", uses);
    ResidentMemory.bytes()
        .ifPresent(
            bytes -> gauge("process_resident_memory_bytes", "Resident memory in bytes", bytes));
  }

  private void wal(Wal wal) {
    counter("balsa_wal_fsyncs_total", "WAL fsync calls", wal.fsyncs());
    counter("balsa_wal_entries_total", "Entries written to the log", wal.entries());
    counter("balsa_wal_bytes_total", "Bytes written to the log", wal.bytes());
    metrics.gauge(
        "balsa_wal_fsync_seconds",
        "WAL fsync latency since startup",
        List.of(
            Sample.of(wal.fsyncMicrosP50() / MICROS_PER_SECOND, "quantile", "0.5"),
            Sample.of(wal.fsyncMicrosP99() / MICROS_PER_SECOND, "quantile", "0.99"),
            Sample.of(wal.fsyncMicrosMax() / MICROS_PER_SECOND, "quantile", "1")));
    List<Bucket> buckets = new ArrayList<>();
    long millis = 1;
    for (long within : wal.fsyncsWithin()) {
      buckets.add(new Bucket(millis / MILLIS_PER_SECOND, within));
      millis *= 2;
    }
    metrics.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "WAL fsync latency",
        List.of(
            new Distribution(
                buckets, wal.fsyncs(), wal.fsyncMicrosSum() / MICROS_PER_SECOND, List.of())));
  }

  private void backups(BackupState backups) {
    gauge(
        "balsa_backup_last_timestamp_seconds",
        "Time of the cluster's last good scheduled backup; 0 if none is known",
        backups.lastMillis() / 1_000);
    counter(
        "balsa_backup_failures_total",
        "Failed attempts of this member to write a scheduled backup",
        backups.failures());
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

  private void machines(List<Machine> machines) {
    metrics.counter(
        "balsa_machine_commands_total",
        "Commands and timers of the machine that this member has applied",
        samples(machines, MachineUse::commands));
    metrics.counter(
        "balsa_machine_refusals_total",
        "Applied commands that were refused, and timers that were parked",
        samples(machines, MachineUse::refusals));
    metrics.counter(
        "balsa_machine_run_seconds_total",
        "Time in the machine's code on this member, including queries",
        samples(machines, use -> use.runNanos() / NANOS_PER_SECOND));
    metrics.gauge(
        "balsa_machine_timers_due",
        "Timers that are due and have not fired yet",
        samples(machines, MachineUse::dueTimers));
    metrics.gauge(
        "balsa_machine_timers_parked",
        "Timers that have failed, and wait to be retried or dropped",
        samples(machines, MachineUse::parkedTimers));
    metrics.gauge(
        "balsa_machine_threads_stuck",
        "Threads of this member that still run the machine's code after its deadline",
        samples(machines, MachineUse::stuckThreads));
  }

  private static List<Sample> samples(List<Machine> machines, ToDoubleFunction<MachineUse> value) {
    return machines.stream()
        .map(machine -> Sample.of(value.applyAsDouble(machine.use()), "machine", machine.name()))
        .toList();
  }

  /** All warnings that a member can give are there, so that an alert on one has a series. */
  private void surroundings(MemberStatus status) {
    List<Sample> warnings = new ArrayList<>();
    for (String name : Warning.NAMES) {
      boolean isGiven = status.warnings().stream().anyMatch(given -> given.name().equals(name));
      warnings.add(Sample.of(isGiven ? 1 : 0, "warning", name));
    }
    metrics.gauge(
        "balsa_warning", "Whether this warning is active; see /v1/status for details", warnings);
    List<Sample> certificates = new ArrayList<>();
    for (Certificate certificate : status.surroundings().certificates()) {
      certificates.add(
          Sample.of(
              certificate.endsMillis() / MILLIS_PER_SECOND,
              "port",
              certificate.port(),
              "kind",
              certificate.kind().label(),
              "subject",
              certificate.subject()));
    }
    metrics.gauge(
        "balsa_certificate_expiry_seconds",
        "Earliest expiry among this port's certificate, its chain and the trusted CAs, in Unix time",
        certificates);
    List<Sample> clocks = new ArrayList<>();
    List<Sample> connections = new ArrayList<>();
    for (Link link : status.surroundings().links()) {
      String member = HexId.format(link.member());
      clocks.add(Sample.of(link.clockAheadMillis() / MILLIS_PER_SECOND, "member", member));
      connections.add(Sample.of(link.connected() ? 1 : 0, "member", member));
    }
    metrics.gauge(
        "balsa_clock_offset_seconds",
        "Clock skew: how far the peer's clock is ahead of this member's",
        clocks);
    metrics.gauge(
        "balsa_peer_connected", "Whether this member is connected to the peer", connections);
  }

  private void members(
      String name, String help, List<Progress> members, ToLongFunction<Progress> value) {
    List<Sample> samples = new ArrayList<>();
    for (Progress member : members) {
      samples.add(Sample.of(value.applyAsLong(member), "member", HexId.format(member.member())));
    }
    metrics.gauge(name, help, samples);
  }

  private void labelled(String name, String help, String... labels) {
    metrics.gauge(name, help, List.of(Sample.of(1, labels)));
  }

  private void gauge(String name, String etcdName, String help, long value) {
    gauge(name, help, value);
    gauge(etcdName, help, value);
  }

  private void gauge(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  private void gauge(String name, String help, long value) {
    metrics.gauge(name, help, List.of(Sample.of(value)));
  }

  private void counter(String name, String etcdName, String help, long value) {
    counter(name, help, value);
    counter(etcdName, help, value);
  }

  private void counter(String name, String help, long value) {
    metrics.counter(name, help, List.of(Sample.of(value)));
  }
}
