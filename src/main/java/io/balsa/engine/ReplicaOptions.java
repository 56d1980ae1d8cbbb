package io.balsa.engine;

import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Checks;
import io.balsa.engine.machine.MachineCode;
import io.balsa.mvcc.Effort;
import java.util.Optional;
import java.util.function.Supplier;

/** What a replica is started with: the defaults of the service, unless set otherwise. */
public final class ReplicaOptions {
  public final long clusterId;
  public final MemberInfo self; // As this member wants to be known.

  public MemoryBudget budget = new MemoryBudget(2L << 30);

  public ApiMemoryUsage apiMemoryUsage = new ApiMemoryUsage(); // Of the APIs.
  public int release = ClusterVersion.LATEST; // The highest cluster version that it reports.

  public boolean peerUrlsChanged = true; // Whether those of self replace the ones in the log.

  public boolean seeksPromotion; // Whether it proposes its own promotion while it is a learner.
  public int votersMax; // With this many voters it stays a learner; 0 for no limit.
  public boolean mayLead = true; // If not, it leaves a vacancy to other learners for a while.

  public Optional<ManagedSettings> managed = Optional.empty(); // Empty in manual mode.
  public Optional<ServiceRecord> service = Optional.empty(); // As earlier runs have kept it.
  public BackupListing backupListing =
      BackupListing.NONE; // Of backup-dir, if the history has yet to begin.
  public MachineCode machines = MachineCode.NONE;
  public long machineTimeoutMillis =
      5_000; // A command, timer or query that runs longer is refused.

  // Of what waits at once; more is refused.
  public int pendingMax =
      40_000; // Proposals of clients. A client that is alone may use half of it.
  public long pendingBytesMax = 64L << 20; // One more proposal is taken while they hold less.
  public int readsMax = 20_000;
  public int watchesMax = 100_000;

  public long quotaBytes = 2L << 30; // Puts and grants are refused while live data takes more.
  public long historyBytes = 256L << 20; // Superseded versions beyond this are compacted.
  public AutoCompaction autoCompaction = AutoCompaction.NONE;
  public int txnOpsMax = 128; // Conditions, and operations of a branch, in one transaction.

  // After so much log the next snapshot is taken. A large one waits for a log three times as long.
  public long snapshotEntries = 100_000;
  public long snapshotLogBytes = 64L << 20;
  // No snapshot waits for more log than this, which a start would replay.
  public long replayEntries = 500_000;
  public long replayBytes = 128L << 20;
  public int applyEntriesMax = 512; // In one step.
  public Supplier<Effort> applyEffort = Effort::step; // The same.

  public long electionMillis = 1_000;
  public long leaseTtlSecondsMin = 2; // Shorter leases could end during an election.
  // The leader records remaining times this often, for members that missed renewals.
  public long leaseCheckpointMillis = 300_000;

  public long slowRequestNanos = Long.MAX_VALUE; // Requests that take longer are logged.

  public final long progressMillis = 10_000; // Between progress reports of a watch.
  public final long watchStallMillis =
      5_000; // A watch whose client accepts nothing is cut off then.

  private ReplicaOptions(long clusterId, MemberInfo self) {
    this.clusterId = clusterId;
    this.self = self;
  }

  /** What the leader compacts without being asked, in addition to what the history limit needs. */
  public record AutoCompaction(Mode mode, long retention) {
    /** Only what the history limit needs. */
    public static final AutoCompaction NONE = new AutoCompaction(Mode.NONE, 0);

    /** What the retention counts. */
    public enum Mode {
      /** Nothing is compacted. */
      NONE,
      /** Milliseconds. */
      PERIODIC,
      /** Revisions. */
      REVISION
    }
  }

  /** The defaults of the service. */
  public static ReplicaOptions of(long clusterId, MemberInfo self) {
    return new ReplicaOptions(clusterId, self);
  }

  /**
   * Sets what an operator can configure.
   *
   * @param electionMillis leases last at least 1.5 times this, to outlive an election
   */
  public ReplicaOptions configured(
      long quotaBytes,
      long historyBytes,
      int txnOpsMax,
      long snapshotEntries,
      long snapshotLogBytes,
      long electionMillis,
      AutoCompaction autoCompaction) {
    Checks.argument(snapshotEntries > 0, "snapshotEntries must be positive: %d", snapshotEntries);
    Checks.argument(historyBytes > 0, "historyBytes must be positive: %d", historyBytes);
    this.quotaBytes = quotaBytes;
    this.historyBytes = historyBytes;
    this.txnOpsMax = txnOpsMax;
    this.snapshotEntries = snapshotEntries;
    this.snapshotLogBytes = snapshotLogBytes;
    this.replayEntries = Math.max(replayEntries, snapshotEntries);
    this.electionMillis = electionMillis;
    this.leaseTtlSecondsMin = (electionMillis * 3 + 1999) / 2000;
    this.autoCompaction = autoCompaction;
    return this;
  }

  /** Sets what {@code AdvertisedUrls.haveChanged} has found. */
  public ReplicaOptions withPeerUrlsChanged(boolean changed) {
    peerUrlsChanged = changed;
    return this;
  }

  /** Sets whether a learner promotes itself, and up to how many voters; 0 for no limit. */
  public ReplicaOptions withPromotion(boolean seeks, int votersMax, boolean mayLead) {
    this.seeksPromotion = seeks;
    this.votersMax = votersMax;
    this.mayLead = mayLead;
    return this;
  }

  /** Lets the cluster manage this member, and this member the cluster while it leads. */
  public ReplicaOptions withManaged(ManagedSettings settings) {
    managed = Optional.of(settings);
    seeksPromotion = false;
    return this;
  }

  /** Sets what a managed member has found at its start. */
  public ReplicaOptions withPast(Optional<ServiceRecord> kept, BackupListing backups) {
    service = kept;
    backupListing = backups;
    return this;
  }

  /** Sets the interval between records of leases. */
  public ReplicaOptions withLeaseCheckpointMillis(long millis) {
    leaseCheckpointMillis = millis;
    return this;
  }

  /** Sets how long a request may take before it is logged; 0 logs none. */
  public ReplicaOptions withSlowRequestMillis(long millis) {
    slowRequestNanos = millis == 0 ? Long.MAX_VALUE : millis * 1_000_000;
    return this;
  }

  /** Sets how many entries are applied in one step. */
  public ReplicaOptions withApplyEntriesMax(int entries) {
    Checks.argument(entries > 0, "applyEntriesMax must be positive: %d", entries);
    applyEntriesMax = entries;
    return this;
  }

  /** Sets the effort of one step in applying entries. */
  public ReplicaOptions withApplyEffort(Supplier<Effort> effort) {
    applyEffort = effort;
    return this;
  }

  /** Installs the application's machines. */
  public ReplicaOptions withMachines(MachineCode installed) {
    machines = installed;
    return this;
  }

  /** Sets how long a machine's command, timer or query may run. */
  public ReplicaOptions withMachineTimeoutMillis(long millis) {
    machineTimeoutMillis = millis;
    return this;
  }

  /** Sets the memory that the member may use. */
  public ReplicaOptions withBudget(MemoryBudget budget) {
    this.budget = budget;
    this.pendingBytesMax =
        Math.min(pendingBytesMax, budget.requestBytes() / 4); // Each is held twice.

    return this;
  }

  /** With the accounts that the status adds to its own. */
  public ReplicaOptions withBookings(ApiMemoryUsage ofApis) {
    apiMemoryUsage = ofApis;
    return this;
  }

  /**
   * Returns the longest time that a new leader leaves for the renewal of a lease. The shortest TTL
   * outlasts an election, but clients must also find the new leader.
   */
  public static long leaseGraceSeconds(long leaseTtlSecondsMin) {
    return 5 * leaseTtlSecondsMin;
  }
}
