package io.balsa.member;

import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.config.MemberConfig;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.LeaderPriority;
import io.balsa.data.Version;
import io.balsa.engine.LogMemory;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.port.ApiOptions;
import io.balsa.port.MetricsText;
import io.balsa.storage.Identity;
import io.balsa.verticle.peer.PeerMetrics;
import io.balsa.verticle.peer.PeerOptions;
import java.security.SecureRandom;
import java.util.List;
import java.util.SplittableRandom;

/** Derives the options of each part of a member from its configuration and its memory budget. */
record MemberOptions(MemberConfig config, Identity identity, ApiMemoryUsage apiMemoryUsage) {
  // Log entries kept behind a snapshot for members that lag a little.
  private static final long CATCH_UP_ENTRIES_MAX = 5_000;
  // G1 allocates larger objects separately, which is slow.
  private static final int APPEND_BYTES_MAX = 128 << 10;
  private static final int MESSAGE_BYTES_MIN = 1 << 20; // Members of all versions accept this.
  // Space in a log entry beside the value of the largest request.
  private static final int ENTRY_EXTRA_BYTES = 64 << 10;
  private static final long SNAPSHOT_LOG_BYTES_MIN = 8L << 20;
  private static final long SNAPSHOT_LOG_BYTES_MAX = 64L << 20;

  RaftLoopOptions raft() {
    MemberConfig.Timing timing = config.timing();
    return new RaftLoopOptions(
        identity.memberId(),
        Math.toIntExact(timing.electionMillis() / timing.heartbeatMillis()),
        Math.toIntExact(Math.max(1, 1000 / timing.heartbeatMillis())),
        APPEND_BYTES_MAX,
        Math.min(CATCH_UP_ENTRIES_MAX, config.limits().snapshotCount()),
        LogMemory.of(config.budget().logBytes()),
        config.preVote(),
        config.leaderPriority());
  }

  PeerOptions peers(MemberTls tls) {
    int entryBytesMax = config.limits().requestBytesMax() + ENTRY_EXTRA_BYTES;
    PeerOptions options =
        PeerOptions.of(
                identity.memberId(),
                identity.name(),
                identity.clusterId(),
                config.listenPeerUrl().host(),
                config.listenPeerUrl().port(),
                Math.max(MESSAGE_BYTES_MIN, entryBytesMax) + entryBytesMax,
                new SplittableRandom(new SecureRandom().nextLong()))
            .withAlsoOn(config.listenPeerUrls().stream().skip(1).toList())
            .withPeerUrls(config.advertisePeerUrls())
            .withManaged(config.managed().isPresent())
            // Appends in flight, or one read from the disk, and forwarded proposals.
            .withQueueBytes(config.budget().logBytes() / 4);
    return tls.peer().map(options::withTls).orElse(options);
  }

  ReplicaOptions replica() {
    MemberConfig.Limits limits = config.limits();
    MemberInfo self =
        new MemberInfo(
            identity.memberId(),
            identity.name(),
            config.advertisePeerUrls(),
            config.advertiseClientUrls().isEmpty()
                ? MemberInfo.NO_CLIENT_PORT
                : config.advertiseClientUrls());
    ReplicaOptions options =
        ReplicaOptions.of(identity.clusterId(), self)
            .configured(
                limits.quotaBytes(),
                limits.historyBytes(),
                limits.txnOpsMax(),
                limits.snapshotCount(),
                snapshotLogBytes(),
                config.timing().electionMillis(),
                config.autoCompaction())
            .withBudget(config.budget())
            .withBookings(apiMemoryUsage)
            .withMachines(config.machines())
            .withMachineTimeoutMillis(config.timing().machineMillis())
            .withPromotion(
                config.hazelcast().isPresent(),
                config.votersMax() == Integer.MAX_VALUE ? 0 : config.votersMax(),
                config.leaderPriority() != LeaderPriority.NEVER)
            .withSlowRequestMillis(config.timing().slowRequestMillis());
    return config.managed().map(managed -> options.withManaged(managed.settings())).orElse(options);
  }

  /** The log between two snapshots, which a start replays: less for a small member. */
  private long snapshotLogBytes() {
    long share = config.budget().bytes() / 8;
    return Math.max(SNAPSHOT_LOG_BYTES_MIN, Math.min(share, SNAPSHOT_LOG_BYTES_MAX));
  }

  EventBusOptions eventBus() {
    EventBusOptions standard =
        EventBusOptions.of(
            config.eventBus() == MemberConfig.EventBus.CLUSTERED,
            config.limits().requestBytesMax(),
            config.timing().requestMillis());
    return standard
        .withLimits(
            standard.requestsMax(),
            Math.min(standard.heldBytesMax(), config.budget().requestBytes() / 2),
            standard.watchesMax(),
            standard.stallMillis(),
            standard.drainMillis())
        .withWatchBytes(config.budget().watchBytes() / 2)
        .withSignedTokens(config.signedTokens().orElse(null));
  }

  /**
   * For each of {@code instances} client ports. They get half of each share, the replica the rest.
   */
  ApiOptions api(MemberTls tls, int instances, PeerMetrics peers) {
    MemberConfig.Limits limits = config.limits();
    MemoryBudget budget = config.budget();
    ApiOptions options =
        ApiOptions.of(config.listenClientUrls(), tls.client(), Version.TEXT)
            .withMoreMetrics(peers.andThen(this::showQuota))
            .withRequestLimits(
                limits.requestBytesMax(), limits.txnOpsMax(), config.timing().requestMillis())
            .withWatchProgress(config.timing().watchProgressMillis())
            .withMaxStreams(limits.streamsMax())
            .withSignedTokens(config.signedTokens().orElse(null))
            .withWebAccess(config.web().advertisedAs(config.advertiseClientUrls()))
            .within(
                budget.requestBytes() / 2,
                budget.answerBytes() / 2,
                budget.watchBytes() / 2,
                budget.connectionBytes(),
                instances,
                apiMemoryUsage.openWatchBytes());
    apiMemoryUsage.add(options.memory()::reservedBytes);
    return options;
  }

  private void showQuota(MetricsText metrics) {
    metrics.gauge(
        "balsa_store_quota_bytes",
        "Quota for the estimated bytes of keys and values",
        List.of(MetricsText.Sample.of((double) config.limits().quotaBytes())));
  }
}
