package io.balsa.engine.replica;

import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.cluster.ClusterDuties;
import io.balsa.engine.replica.cluster.ManagedMembershipDriver;
import io.balsa.engine.replica.cluster.Publication;
import io.balsa.engine.replica.cluster.SelfPromotion;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Message;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one member and the clients that it serves. Applies committed entries,
 * answers proposals, reads and watches, and takes snapshots.
 *
 * <p>One thread at a time: with machines, callers hold this object's monitor. {@link #flush} must
 * follow each call of {@link #handle}, or several of them, and be called again later while {@link
 * #hasMoreWork}. After each flush, {@link #nextTickNanos} says when a tick is due.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final int SWEEP_VERSIONS = 2_000;
  private static final int USUAL_ELECTION_TICKS = 10;

  private final long self;
  private final Outbox out;
  private final ReplicaState state;
  private final StoredValues values;
  private final ReplicaParts parts;
  private final RequestHandler requests;
  private final Applier applier;
  private final ClusterDuties cluster;
  private final Publication publication;
  private final SelfPromotion promotion;

  private final ManagedMembershipDriver managed;
  private final long usualTickNanos;
  private boolean diverged;
  private boolean sweeping;
  private boolean isWatched; // As the raft loop was told.
  private long authJudged; // The hash of the auth state by which the open watches were judged.

  /**
   * Starts from a state.
   *
   * @param firstNumber as {@link Recovery#firstNumber} gives it
   * @param random picks ids
   * @param nowNanos as all times here, of one monotonic clock
   */
  public Replica(
      ReplicaOptions options,
      Recovery recovery,
      long firstNumber,
      RandomGenerator random,
      Outbox out,
      long nowNanos) {
    this.self = options.self.id();
    this.out = out;
    this.state = new ReplicaState(options, recovery.state(), out, nowNanos);
    this.values = recovery.values();
    values.handOver(out::toValues);
    this.cluster = new ClusterDuties(state, random);
    this.publication = new Publication(state);
    this.promotion = new SelfPromotion(state);
    this.parts =
        new ReplicaParts(
            state, cluster, recovery, firstNumber, random, this::installed, this::isApplying);
    this.requests = new RequestHandler(parts);
    this.applier = new Applier(parts, this::noticed);
    this.managed = new ManagedMembershipDriver(state, this::proposeOwn);
    this.usualTickNanos =
        TimeUnit.MILLISECONDS.toNanos(options.electionMillis) / USUAL_ELECTION_TICKS;
    managed.publishPulse();
    followVerdict();
  }

  /** Takes one input. */
  public void handle(ReplicaInput input, long nowNanos) {
    state.setTime(nowNanos);
    if (!isRoutine(input)) {
      wake();
    }
    switch (input) {
      case ReplicaInput.Calls calls -> {
        for (Call call : calls.calls()) {
          requests.take(calls, call);
        }
      }
      case ReplicaInput.Committed committed -> applier.add(committed.batch());
      case ReplicaInput.ReadReady ready -> {
        parts.rounds.confirmed(ready);
        parts.contact.confirmed(ready.index());
      }
      case ReplicaInput.Tick _ -> tick();
      case ReplicaInput.OfFiles ofFiles -> parts.files.handle(ofFiles);
      case ReplicaInput.RaftChanged changed -> raftChanged(changed.view());
      case ReplicaInput.Refused refused -> refused(refused);
      case ReplicaInput.Submitted submitted -> parts.machines.submitted(submitted);
      case ReplicaInput.DiskWaited waited -> parts.slow.diskWaited(waited.nanos(), nowNanos);
      case ReplicaInput.WalReport report -> parts.status.setWal(report.wal());
      case ReplicaInput.Looked looked -> {
        state.setSurroundings(looked.surroundings());
        parts.status.looked();
      }
      case ReplicaInput.AddressesChecked checked ->
          parts.status.addressesChecked(checked.warning());
      case ReplicaInput.LeaderPaused paused -> parts.status.leaderPaused(paused.nanos());
      case ReplicaInput.LogContradicted contradicted -> {
        parts.checks.logContradicted(contradicted.index());
        followVerdict();
      }
      case ReplicaInput.ClientGone gone -> parts.clientGone(gone.answerTo());
      case ReplicaInput.Leave _ -> managed.leave();
      case ReplicaInput.WayOut way -> state.setWayOut(way.advice());
      case ReplicaInput.Stop _ -> stop();
      case ReplicaInput.StopInOrder _ -> {
        boolean wasStopped = state.isStopped(); // By a failure or a removal.
        stop();
        if (!wasStopped && !diverged) {
          parts.files.oweLastSnapshot();
        }
      }
    }
  }

  /** Whether an idle member gets this input too, and it leaves nothing to do for a tick. */
  private boolean isRoutine(ReplicaInput input) {
    if (input instanceof ReplicaInput.RaftChanged changed) {
      return changed.view().equalsExceptDiskUse(state.view());
    }
    if (input instanceof ReplicaInput.Calls batch) { // Backups and metrics poll the status.
      return batch.calls().size() == 1
          && batch.calls().get(0).request() instanceof Request.Status
          && batch.calls().get(0).by().kind() != Credentials.Kind.TOKEN;
    }
    return input instanceof ReplicaInput.Tick
        || input instanceof ReplicaInput.WalReport
        || (input instanceof ReplicaInput.Looked && state.clockMillis() != 0);
  }

  /**
   * Ends a rest with a tick, because parts date events by their last tick. Otherwise the rest would
   * count as time without a leader, or as time for which a watcher has read nothing.
   */
  private void wake() {
    if (state.nextTick().wasIdleLongerThan(usualTickNanos, state.nowNanos())) {
      tick();
    }
    state.nextTick().soon();
  }

  /** Does what the inputs of a turn asked for, and sends what came of them. */
  public void flush() {
    if (canApply()) {
      applier.step();
      managed.recordService();
    }
    parts.unanswered.step();
    requests.serveReads();
    parts.machines.step();
    if (!state.isStopped()) {
      // Readiness waits for these, so they do not wait for a tick.
      if (state.isRaisingVersion() || (!publication.isDone() && state.knowsLeader())) {
        cluster.propose(this::proposeOwn);
      }
      if (!publication.isDone()) {
        publication.propose(this::proposeOwn);
      }
      propose();
    }
    boolean keepsLog = parts.checks.isReplayWrong() && !state.view().diskFull();
    if (!applier.isWithinBatch() && !state.cluster().awaitsHistory() && !keepsLog) {
      parts.files.maybeTakeSnapshot(!canApply());
    }
    sweeping = state.store().compactStep(SWEEP_VERSIONS);
    followAuth();
    parts.lockWaits.step();
    parts.hashes.step();

    if (!isWatched) { // The end is noticed at a tick: lock waiters come and go all the time.
      reportWatched();
    }
    parts.watches.poll(state.store().revision());
    if (parts.proposals.defer(parts.watches.isBehind(), state.nowNanos())) {
      propose();
    }
    applier.tellPeers();
    parts.answers.send(header(), parts.proposals.writeShare(), out);
    parts.unanswered.sent();
    parts.files.reclaim(this::oldestRevisionRead);
    fetchValues();
    applier.tellRemoved(); // Last: who asked for it has been answered.
  }

  private void reportWatched() {
    if (isWatched != (parts.watches.size() > 0 || parts.lockWaits.size() > 0)) {
      isWatched = !isWatched;
      out.toRaft(new RaftInput.Watched(isWatched));
    }
  }

  /** Releases the values that were fetched for this turn, and fetches those that are missing. */
  private void fetchValues() {
    if (!values.isFetching()) {
      values.settled();
      if (values.isMissing()) {
        values.fetch();
      }
    }
  }

  /** Whoever may still read values has begun at this revision or later. */
  private long oldestRevisionRead() {
    Store store = state.store();
    long oldest = parts.oldestRevision();
    return store.isApplying() ? Math.min(oldest, store.revision()) : oldest;
  }

  private void noticed(long origin, Envelope.Notice notice) {
    cluster.applied(origin, state.applied().term(), notice);
    parts.checks.applied(origin, notice);
    if (notice instanceof Envelope.NewHistory) {
      parts.storeReplaced(ReplicaPart.Replacement.NEW_HISTORY);
      out.leadership(leadership());
    }
    followVerdict();
  }

  /**
   * An earlier process of this member may have diverged: this one then serves nobody until it
   * agrees.
   */
  private void followVerdict() {
    if (parts.checks.divergedSince() != 0) {
      parts.endAll(requests.diverged());
    }
    if (parts.checks.hasDiverged() && !diverged) {
      diverged = true;
      out.toRaft(new RaftInput.Diverged());
    }
  }

  /** Judges open watches after a change of users, before they deliver later changes. */
  private void followAuth() {
    if (authJudged != state.auth().stateHash()) {
      authJudged = state.auth().stateHash();
      parts.authChanged();
    }
  }

  private Answers.Header header() {
    return new Answers.Header(
        state.clusterId(),
        self,
        state.store().revision(),
        state.view().term(),
        state.view().isLeader());
  }

  /** Whether {@link #flush} should be called again without a new input. */
  public boolean hasMoreWork() {
    return sweeping || parts.hasWork(!values.isFetching()) || canApply();
  }

  /**
   * When the next {@link ReplicaInput.Tick} is due. An earlier one does no harm.
   *
   * @param intervalNanos the least time between two ticks
   */
  public long nextTickNanos(long intervalNanos) {
    return state.nextTick().dueNanos(intervalNanos);
  }

  /** Whether a {@link ReplicaInput.StopInOrder} is still at work. */
  public boolean isStopping() {
    return parts.files.isTakingSnapshot() || (parts.files.owesLastSnapshot() && canApply());
  }

  /**
   * Entries wait for the application's code, for a snapshot that they follow, for values to be
   * read, and for those to be written.
   */
  private boolean canApply() {
    return applier.hasWork()
        && !applier.awaitsMachine()
        && !parts.files.isInstalling()
        && !values.isBehind()
        && !(applier.isWaiting() && values.isFetching());
  }

  private boolean isApplying() {
    return canApply() || (applier.awaitsMachine() && state.machines().legacy().stuck().isEmpty());
  }

  /**
   * Takes a run of the application's code; null for none. Ask after each flush, until there is
   * none. The caller has a thread {@linkplain MachineRun#execute execute} each, with this replica
   * as the lock, and flushes again.
   */
  public MachineRun takeRun() {
    return state.isStopped() ? null : parts.machines.takeRun();
  }

  /**
   * Ends a run that was executed and takes the next one of its kind, without the cost of a flush
   * for each. Null if a flush is due first.
   */
  public MachineRun nextRun(MachineRun done) {
    return state.isStopped() ? null : parts.machines.nextRun(done);
  }

  /** The index of the last entry applied. */
  public long appliedIndex() {
    return state.applied().index();
  }

  // ---- Consensus

  /** Sends the leader what waits for it. */
  private void propose() {
    parts.proposer.send();
    parts.machines.send();
    if (state.knowsLeader()) {
      parts.rounds.send();
      parts.transfers.send();
    }
  }

  private void raftChanged(RaftView newer) {
    RaftView older = state.view();
    state.setView(newer);
    if (newer.leader() != older.leader() && state.knowsLeader()) {
      state.counts().leaderChanges++;
    }
    parts.viewChanged(older);
    managed.viewChanged();
    if (newer.leader() != older.leader() || newer.term() != older.term()) {
      out.leadership(leadership());
    }
  }

  private Leadership leadership() {
    long leader = state.view().leader();
    return new Leadership(
        state.clusterId(),
        member(self),
        leader == Message.NOBODY ? null : member(leader),
        state.view().term());
  }

  /** Has no name if this member has not applied it yet. */
  private Reply.Member member(long id) {
    Membership membership = state.membership();
    MemberInfo unknown =
        id == self ? state.options().self : new MemberInfo(id, "", List.of(), List.of());
    return membership.toReply(membership.members().getOrDefault(id, unknown));
  }

  private void refused(ReplicaInput.Refused refused) {
    if (state.options().seeksPromotion && parts.proposals.hasOwnChange(refused.proposals())) {
      promotion.notPromoted(refused.detail());
    }
    parts.proposer.refused(refused);
    parts.machines.refused(refused);
  }

  // ---- Snapshots

  /** Continues with the state of an installed snapshot. */
  private void installed(StateMachine restored) {
    state.counts().snapshotsInstalled++;
    state.install(restored);
    parts.storeReplaced(ReplicaPart.Replacement.SNAPSHOT);
    parts.proposer.overtaken(parts.proposals.overtaken(restored.lastNumber(self)));
    applier.tookMembers();
    followVerdict();
    LOG.info(
        "snapshot installed member={} index={} revision={}",
        Long.toHexString(self),
        appliedIndex(),
        restored.store().revision());
  }

  // ---- Time

  private void tick() {
    state.nextTick().begin(state.nowNanos());
    if (!state.knowsLeader() || !state.isCaughtUp()) {
      state.nextTick().soon();
    }
    parts.tick();
    reportWatched();
    managed.tick();
    if (!state.isStopped()) {
      for (Command command : parts.duties.due(state.store(), state.nowNanos())) {
        proposeOwn(new Envelope.KeyValueCommand(command));
      }
      publication.propose(this::proposeOwn);
      if (state.knowsLeader()) {
        cluster.propose(this::proposeOwn);
        parts.checks.propose(this::proposeOwn);
        if (parts.checks.divergedSince() == 0) {
          promotion.propose(proposal -> proposeOwn(proposal.context(), proposal.change()));
          parts.machines.propose(this::proposeOwn);
        }
      }
    }
  }

  private void proposeOwn(Envelope.Payload payload) {
    proposeOwn(payload, null);
  }

  private void proposeOwn(Envelope.Payload payload, ConfChange change) {
    // Other proposals would stem from a state that the cluster does not have.
    if (!state.isLogContradicted() || payload instanceof Envelope.Diverged) {
      parts.proposals.addOwn(Envelope.encode(payload), change);
    }
  }

  private void stop() {
    state.setStopped();
    if (state.machines().legacy().run() != null) {
      state.machines().legacy().run().close();
    }
    parts.stop();
    parts.endAll(new Reply.Refused(Refusal.STOPPING, RequestHandler.STOPPING));
  }
}
