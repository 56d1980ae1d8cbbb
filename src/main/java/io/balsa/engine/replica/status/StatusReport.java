package io.balsa.engine.replica.status;

import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.RaftView;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.control.Redundancy;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.lock.LockWaits;
import io.balsa.engine.replica.machine.MachineHandler;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.AnswerMemory;
import io.balsa.engine.replica.store.Backups;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.Quota;
import io.balsa.engine.replica.watch.WatchDesk;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.NotReady;
import io.balsa.engine.request.Reply.NotReady.Code;
import io.balsa.mvcc.Store;
import io.balsa.storage.values.ValueRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the status of this member. */
public final class StatusReport {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReport.class);
  // A member that is further behind serves old data.
  private static final long READY_LAG_ENTRIES_MAX = 5_000;

  private final ReplicaState state;
  private final Proposals proposals;
  private final AnswerBatches answers;
  private final AnswerMemory answerMemory;
  private final Backups backups;
  private final WatchDesk watches;
  private final LockWaits lockWaits;
  private final MachineHandler machines;
  private final Quota quota;
  private final IndexQuota index;
  private final HashChecks checks;
  private final SampleHistory history;
  private final StoredValues values;
  private final Redundancy redundancy;
  private final ManagedReadiness managed;
  private final LeaderPauses pauses;
  private String addressWarning = "";
  private Reply.Wal wal = Reply.Wal.NONE;

  public StatusReport(
      ReplicaState state,
      Proposals proposals,
      AnswerBatches answers,
      AnswerMemory answerMemory,
      Backups backups,
      WatchDesk watches,
      LockWaits lockWaits,
      MachineHandler machines,
      Quota quota,
      IndexQuota index,
      HashChecks checks,
      SampleHistory history,
      StoredValues values) {
    this.state = state;
    this.proposals = proposals;
    this.answers = answers;
    this.answerMemory = answerMemory;
    this.backups = backups;
    this.watches = watches;
    this.lockWaits = lockWaits;
    this.machines = machines;
    this.quota = quota;
    this.index = index;
    this.checks = checks;
    this.history = history;
    this.values = values;
    this.redundancy = new Redundancy(state.self());
    this.managed = new ManagedReadiness(state);
    this.pauses = new LeaderPauses(state.options().self.name());
  }

  /** The member has checked the advertised addresses; the warning is empty if they work. */
  public void addressesChecked(String warning) {
    addressWarning = warning;
    if (!warning.isEmpty()) {
      LOG.warn("{}", warning);
    }
  }

  /** The process has paused for so long, while this member was the leader. */
  public void leaderPaused(long nanos) {
    pauses.add(nanos, state.nowNanos());
  }

  /** The disk writer has reported its statistics. */
  public void setWal(Reply.Wal newer) {
    wal = newer;
  }

  /** The member has looked at its surroundings. */
  public void looked() {
    redundancy.observe(state.surroundings(), state.view().progress());
  }

  /** Adds the present figures to the history. */
  public void sample(boolean isInstalling) {
    if (state.options().managed.isPresent() && !managed.wasReady()) {
      of(isInstalling, state.isStopped()); // Its time limit also runs while nobody asks.
    }
    Store store = state.store();
    RaftView view = state.view();
    history.add(
        new Reply.Sample(
            TimeUnit.NANOSECONDS.toMillis(state.nowNanos()),
            view.term(),
            state.membership().members().containsKey(view.leader()) ? view.leader() : 0,
            store.revision(),
            state.counts().readsServed,
            answers.failures(),
            history.writeMicros(50),
            history.writeMicros(99),
            wal.fsyncs(),
            wal.fsyncMicrosSum(),
            store.liveBytes(),
            inUseBytes(store),
            values.diskBytes() + view.diskUse().logBytes() + view.diskUse().snapshotBytes(),
            store.indexBytes() + values.memoryBytes()));
  }

  private static long inUseBytes(Store store) {
    return store.valueBytes() + store.values() * ValueRecord.HEADER_BYTES;
  }

  public Reply.MemberStatus of(boolean isInstalling, boolean isStopping) {
    Store store = state.store();
    RaftView view = state.view();
    Membership membership = state.membership();
    MemberInfo about = membership.members().getOrDefault(state.self(), state.options().self);
    MemberInfo leader = membership.members().get(view.leader());
    long applied = state.applied().index();
    Reply.StoreSize size =
        new Reply.StoreSize(
            store.keys(),
            store.revisions(),
            values.diskBytes(),
            inUseBytes(store),
            store.liveBytes(),
            state.options().quotaBytes,
            quota.largestBytes());
    Reply.Disk disk =
        new Reply.Disk(
            view.diskUse().logBytes(),
            view.diskUse().snapshotBytes(),
            view.diskUse().freeBytes(),
            view.diskFull());
    Reply.Memory memory = memory(store);
    Reply.Agreement agreement = checks.status();
    Reply.Management management = ManagedStatus.of(state);
    // Gone learners are normal, so they appear only while they show signs of life.
    Set<Long> gone =
        management.roster().stream()
            .filter(Reply.Member::isGone)
            .map(Reply.Member::id)
            .collect(Collectors.toSet());
    Reply.Surroundings surroundings =
        state.surroundings().withLinks(link -> link.connected() || !gone.contains(link.member()));
    List<Reply.Warning> warnings =
        new ArrayList<>(
            SelfCheck.warnings(
                agreement,
                size,
                disk,
                memory,
                history.recentSyncMicros(),
                surroundings,
                id -> name(membership, id)));
    Reply.Tolerance tolerance = tolerance(gone);
    SelfCheck.foreignCluster(state.options().clusterId, state.surroundings().foreign())
        .ifPresent(warnings::add);
    Redundancy.warning(tolerance, state.surroundings().clockMillis()).ifPresent(warnings::add);
    redundancy.impairedWarning(membership, view.conditions().assessment()).ifPresent(warnings::add);
    Redundancy.nodeWarning(view.conditions().assessment()).ifPresent(warnings::add);
    ManagedStatus.warning(state).ifPresent(warnings::add);
    ManagedStatus.copyWarning(state).ifPresent(warnings::add);
    warnings.addAll(machines.warnings());
    if (!addressWarning.isEmpty()) {
      warnings.add(new Reply.Warning(Reply.Warning.ADDRESS_UNREACHABLE, addressWarning));
    }
    pauses.warning(state.nowNanos()).filter(any -> view.isLeader()).ifPresent(warnings::add);
    return new Reply.MemberStatus(
        state.clusterId(),
        state.options().clusterId,
        membership.toReply(about),
        leader == null ? null : membership.toReply(leader),
        view.priority(state.self()),
        view.term(),
        Math.max(view.commitIndex(), applied),
        applied,
        store.revision(),
        store.compactRevision(),
        state.machine().stateHash(),
        agreement,
        view.progress().stream()
            .filter(each -> each.recentActive() || !gone.contains(each.member()))
            .toList(),
        tolerance,
        management,
        wal,
        size,
        disk,
        memory,
        new Reply.Counters(
            state.counts().leaderChanges,
            proposals.size() + machines.pending(),
            state.counts().proposalsApplied,
            state.counts().proposalsFailed,
            state.counts().readsServed,
            answers.failures(),
            watches.size() + lockWaits.size(),
            watches.cutOff(),
            store.leaseCount(),
            state.counts().leasesExpired,
            state.counts().snapshotsTaken,
            state.counts().snapshotsInstalled),
        machines.list().machines(),
        surroundings,
        warnings,
        view.trouble(),
        ready(agreement, tolerance, isInstalling, isStopping || state.isLeaving()));
  }

  private Reply.Tolerance tolerance(Set<Long> gone) {
    Membership membership = state.membership();
    Reply.Tolerance all =
        redundancy.tolerance(
            membership.confState(),
            membership.members(),
            state.surroundings(),
            state.view().progress(),
            state.view().conditions().assessment());
    return new Reply.Tolerance(
        // The voters in an outdated log may all respond, and still have no quorum.
        ManagedStatus.hasLostQuorum(state) ? Reply.Tolerance.NO_QUORUM : all.failures(),
        all.silent().stream()
            .filter(each -> !each.learner() || !gone.contains(each.member()))
            .toList());
  }

  private Reply.Memory memory(Store store) {
    MemoryBudget budget = state.options().budget;
    ApiMemoryUsage apiMemoryUsage = state.options().apiMemoryUsage;
    ApiMemoryUsage.ReservedBytes apis = apiMemoryUsage.total();
    long collectedBytesMax = ApiMemoryUsage.collectedBytesMax(state.surroundings().heapBytes());
    long requestBytes = apis.requests() + proposals.bytes() + machines.pendingBytes();
    long answerBytes = apis.answers() + answerMemory.usedBytes() + backups.usedBytes();
    long watchBytes = apis.watches() + watches.usedBytes() + lockWaits.usedBytes();
    return new Reply.Memory(
        store.indexBytes(),
        values.memoryBytes(),
        budget.bytes(),
        new Reply.Share("index", budget.indexBytes(), index.keyBytes() + store.historyIndexBytes()),
        List.of(
            new Reply.Share(
                "values", budget.cacheBytes() + budget.transitBytes(), values.memoryBytes()),
            new Reply.Share("log", budget.logBytes(), state.view().logMemoryBytes()),
            new Reply.Share("requests", budget.requestBytes(), requestBytes),
            new Reply.Share("answers", budget.answerBytes(), answerBytes),
            new Reply.Share("watches", budget.watchBytes(), watchBytes),
            new Reply.Share("connections", budget.connectionBytes(), apis.connections()),
            new Reply.Share("collected", collectedBytesMax, apiMemoryUsage.collectedBytes())),
        index.keyBytes(),
        index.shareBytes(),
        index.isFull());
  }

  private static String name(Membership membership, long id) {
    MemberInfo member = membership.members().get(id);
    return member == null || member.name().isEmpty() ? Long.toHexString(id) : member.name();
  }

  private List<NotReady> ready(
      Reply.Agreement agreement,
      Reply.Tolerance tolerance,
      boolean isInstalling,
      boolean isStopping) {
    RaftView view = state.view();
    List<NotReady> reasons = new ArrayList<>();
    view.trouble().stream().map(Code.NOT_LIVE::because).forEach(reasons::add);
    view.snapshotWait().map(Code.CATCHING_UP::because).ifPresent(reasons::add);
    agreement.corruptionOf(state.self()).stream().map(Code.DIVERGED::because).forEach(reasons::add);
    if (isStopping) {
      reasons.add(Code.STOPPING.because("the member is stopping"));
    }
    // With a limit on voters a learner is in service, also while there is a vacancy: otherwise the
    // removal of a voter would take all learners out of a load balancer.
    boolean mayStayLearner =
        (state.options().votersMax > 0 || state.options().managed.isPresent())
            && state.membership().members().containsKey(state.self());
    if (!view.isVoter() && !mayStayLearner) {
      reasons.add(Code.NOT_VOTER.because("the member is not a voter"));
    }
    if (!state.knowsLeader()) {
      reasons.add(Code.NO_LEADER.because("no leader is known"));
    } else if (view.commitAtStart() == RaftView.UNKNOWN) {
      reasons.add(Code.CATCHING_UP.because("the leader has not confirmed the commit index yet"));
    }
    if (state.cluster().awaitsHistory()) {
      reasons.add(
          Code.CATCHING_UP.because(
              (state.membership().isManaged() ? "the new" : "the restored")
                  + " cluster has not begun its history yet"));
    }
    MemberInfo own = state.options().self;
    MemberInfo listed = state.membership().members().get(own.id());
    if (state.knowsLeader() && listed != null && !listed.clientUrls().equals(own.clientUrls())) {
      reasons.add(Code.CATCHING_UP.because("the member's client URLs are not published yet"));
    }
    if (state.isRaisingVersion()) {
      reasons.add(Code.CATCHING_UP.because("the cluster version is not raised yet"));
    }
    if (state
        .machines()
        .legacy()
        .stuck()
        .isPresent()) { // Without the command: probes need no credentials.
      reasons.add(Code.MACHINE_STUCK.because("a machine's command does not return"));
    }
    if (isInstalling) {
      reasons.add(Code.CATCHING_UP.because("a snapshot is being restored"));
    }
    // The commit index of a member that comes back grows with its log: it would never be behind.
    long committed = Math.max(view.commitIndex(), view.commitAtStart());
    long lag = committed - state.applied().index();
    if (lag > READY_LAG_ENTRIES_MAX) {
      reasons.add(
          Code.CATCHING_UP.because(Text.format("%d committed entries are not applied", lag)));
    }
    state.options().managed.ifPresent(settings -> managed.addTo(reasons, settings, tolerance));
    return reasons;
  }
}
