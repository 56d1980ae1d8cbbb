package io.balsa.engine.replica;

import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.LogMemory;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.cluster.ClusterDuties;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.cluster.LeaderContact;
import io.balsa.engine.replica.cluster.Promotion;
import io.balsa.engine.replica.cluster.Publication;
import io.balsa.engine.replica.machine.MachineDesk;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Membership;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.replication.Reads;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.snapshot.StateFiles;
import io.balsa.engine.replica.state.Counts;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.replica.status.SampleHistory;
import io.balsa.engine.replica.status.StatusReport;
import io.balsa.engine.replica.store.Admission;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.AnswerMemory;
import io.balsa.engine.replica.store.AnswerQueue;
import io.balsa.engine.replica.store.Backups;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.Hashes;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.LeaderDuties;
import io.balsa.engine.replica.store.LockWaits;
import io.balsa.engine.replica.store.Proposer;
import io.balsa.engine.replica.store.Quota;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.replica.store.Tokens;
import io.balsa.engine.replica.store.WatchDesk;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Command;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Message;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one member and the clients that it serves. Applies committed entries,
 * answers proposals, reads and watches, and takes snapshots.
 *
 * <p>One thread at a time: with machines, callers hold this object's monitor. {@link #flush} must
 * follow each call of {@link #handle}, or several of them, and be called again later while {@link
 * #hasMoreWork}.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final int SWEEP_VERSIONS = 2_000;

  private final ReplicaOptions options;
  private final long self;
  private final Outbox out;
  private final ReplicaState state;
  private final Counts counts;
  private final AnswerBatches answers = new AnswerBatches();
  private final SampleHistory history = new SampleHistory();
  private final SlowRequests slow;
  private final HashChecks checks;
  private final Proposals proposals;
  private final Proposer proposer;
  private final RequestHandler requests;
  private final Reads<ClientRequest> reads;
  private final LeaderContact contact;
  private final WatchDesk watches;
  private final LockWaits lockWaits;
  private final MachineDesk machines;
  private final LeaderDuties duties;
  private final StateReader reader;
  private final Applier applier;
  private final StateFiles files;
  private final StatusReport status;
  private final Hashes hashes;
  private final Backups backups;
  private final ClusterDuties cluster;
  private final Publication publication;
  private final Promotion promotion;
  private final StoredValues values;

  private final AnswerQueue unanswered;
  private final List<ReplicaPart> parts;

  private boolean stopped;
  private boolean diverged;
  private boolean sweeping;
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
    this.options = options;
    this.self = options.self.id();
    this.out = out;
    this.state = new ReplicaState(options, recovery.state(), out, nowNanos);
    this.counts = state.counts();
    this.hashes = new Hashes(answers);
    this.values = recovery.values();
    values.handOver(out::toValues);
    this.slow = new SlowRequests(self, options.slowRequestNanos, nowNanos);
    Quota quota = new Quota(state);
    IndexQuota index = new IndexQuota(state);
    AnswerMemory memory = new AnswerMemory(options.budget);
    this.unanswered = new AnswerQueue(state, answers, slow, index, memory, values);
    this.checks = new HashChecks(state);
    this.cluster = new ClusterDuties(state, random);
    this.publication = new Publication(state);
    this.promotion = new Promotion(state, cluster);
    long proposedBytes = LogMemory.of(options.budget.logBytes()).proposedBytes();
    long keptBytes = values.options().keptBytesMax();
    this.proposals = new Proposals(self, firstNumber, proposedBytes, keptBytes, random);
    this.proposer = new Proposer(state, proposals, slow, this::failed);
    this.reads = new Reads<>(random.nextLong());
    this.contact = new LeaderContact(state);
    this.watches = new WatchDesk(state.store(), options, answers, contact);
    this.lockWaits = new LockWaits(state, answers, contact);
    this.duties = new LeaderDuties(state, index, recovery.leases());
    this.reader = new StateReader(state, memory, duties::leases);
    Tokens tokens = new Tokens();
    Admission admission = new Admission(state, quota, index, proposals, keptBytes, random);
    this.machines =
        new MachineDesk(
            state,
            answers,
            slow,
            admission,
            reader,
            proposals,
            random,
            () -> !stopped && checks.divergedSince() == 0);
    this.applier =
        new Applier(
            state,
            answers,
            slow,
            history,
            quota,
            proposals,
            duties,
            tokens,
            reader,
            unanswered,
            machines,
            this::noticed);
    this.files = new StateFiles(state, values, this::installed);
    this.status =
        new StatusReport(
            state, proposals, answers, memory, watches, lockWaits, machines, quota, index, checks,
            history, values);
    this.backups = new Backups(state, index);
    this.requests =
        new RequestHandler(
            state,
            answers,
            slow,
            checks,
            history,
            reader,
            admission,
            tokens,
            watches,
            lockWaits,
            machines,
            this::status,
            hashes,
            backups,
            reads,
            unanswered);
    this.parts = List.of(proposer, files, machines);
  }

  /** Takes one input. */
  public void handle(ReplicaInput input, long nowNanos) {
    state.setTime(nowNanos);
    if (input instanceof ReplicaInput.Calls calls) {
      for (Call call : calls.calls()) {
        requests.take(calls, call, stopped);
      }
    } else if (input instanceof ReplicaInput.Committed committed) {
      applier.add(committed.batch());
    } else if (input instanceof ReplicaInput.ReadReady ready) {
      reads.confirmed(ready.context(), ready.index());
      contact.confirmed(ready.index());
    } else if (input instanceof ReplicaInput.Tick) {
      tick();
    } else if (input instanceof ReplicaInput.RaftChanged changed) {
      raftChanged(changed.view());
    } else if (input instanceof ReplicaInput.Refused refused) {
      refused(refused);
    } else if (input instanceof ReplicaInput.Submitted submitted) {
      machines.submitted(submitted);
    } else if (input instanceof ReplicaInput.DiskWaited waited) {
      slow.diskWaited(waited.nanos(), nowNanos);
    } else if (input instanceof ReplicaInput.WalReport report) {
      status.setWal(report.wal());
    } else if (input instanceof ReplicaInput.Looked looked) {
      state.setSurroundings(looked.surroundings());
    } else if (input instanceof ReplicaInput.ClientGone gone) {
      watches.closeAll(gone.answerTo());
      lockWaits.forget(gone.answerTo());
      backups.closeAll(gone.answerTo());
      unanswered.forget(gone.answerTo());
      answers.forget(gone.answerTo());
    } else if (input instanceof ReplicaInput.Stop) {
      stop();
    } else {
      files.handle(input);
    }
  }

  /** Does what the inputs of a turn asked for, and sends what came of them. */
  public void flush() {

    if (canApply()) {
      applier.step();
    }
    unanswered.step();
    requests.serveReads();
    machines.step();
    if (!stopped) {
      if (!publication.isDone()) { // Readiness waits for it, so it does not wait for a tick.
        publication.propose(this::proposeOwn);
      }
      propose();
    }
    if (!applier.isWithinBatch() && !state.cluster().awaitsHistory()) {
      files.maybeTakeSnapshot();
    }
    sweeping = state.store().compactStep(SWEEP_VERSIONS);
    judgeWatches();
    lockWaits.step();
    hashes.step();

    watches.poll(state.store().revision());
    if (proposals.defer(watches.isBehind(), state.nowNanos())) {
      propose();
    }
    applier.tellPeers();
    answers.send(header(), proposals.writeShare(), out);
    unanswered.sent();
    files.reclaim(this::oldestRevisionRead);
    fetchValues();
    applier.tellRemoved(); // Last: who asked for it has been answered.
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
    long oldest = Math.min(watches.nextRevision(), unanswered.oldestRevision());
    oldest = Math.min(oldest, Math.min(hashes.oldestRevision(), backups.oldestRevision()));
    oldest = Math.min(oldest, machines.oldestRevision());
    return store.isApplying() ? Math.min(oldest, store.revision()) : oldest;
  }

  private void noticed(long origin, Envelope.Notice notice) {
    cluster.applied(origin, state.applied().term(), notice);
    checks.applied(origin, notice);
    if (notice instanceof Envelope.NewHistory) {
      requests.endReaders(
          new Reply.Refused(Refusal.NO_LEADER, "the restored cluster was not ready: try again"));
      watches.moveTo(state.store());
      lockWaits.restart();
      parts.forEach(part -> part.storeReplaced(ReplicaPart.Replacement.NEW_HISTORY));
      out.leadership(leadership());
    }
    followVerdict();
  }

  /**
   * An earlier process of this member may have diverged: this one then serves nobody until it
   * agrees.
   */
  private void followVerdict() {
    if (checks.divergedSince() != 0) {
      endRequests(requests.diverged());
    }
    if (checks.hasDiverged() && !diverged) {
      diverged = true;
      out.toRaft(new RaftInput.Diverged());
    }
  }

  /** Judges open watches after a change of users, before they deliver later changes. */
  private void judgeWatches() {
    if (authJudged != state.auth().stateHash()) {
      authJudged = state.auth().stateHash();
      watches.judge(state.machine().access());
      lockWaits.judge();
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
    boolean isHere = !values.isFetching(); // What was missing.
    return sweeping
        || (hashes.hasWork() && (isHere || !hashes.isWaiting()))
        || (watches.hasWork() && (isHere || !watches.isWaiting()))
        || lockWaits.hasWork()
        || machines.hasWork(isHere)
        || unanswered.hasWork()
        || files.hasWork(isHere)
        || canApply();
  }

  /**
   * Entries wait for the application's code, for a snapshot that they follow, for values to be
   * read, and for those to be written.
   */
  private boolean canApply() {
    return applier.hasWork()
        && !applier.awaitsMachine()
        && !files.isInstalling()
        && !values.isBehind()
        && !(applier.isWaiting() && values.isFetching());
  }

  /**
   * Takes a run of the application's code; null for none. Ask after each flush, until there is
   * none. The caller has a thread {@linkplain MachineRun#execute execute} each, with this replica
   * as the lock, and flushes again.
   */
  public MachineRun takeRun() {
    return stopped ? null : machines.takeRun();
  }

  /**
   * Ends a run that was executed and takes the next one of its kind, without the cost of a flush
   * for each. Null if a flush is due first.
   */
  public MachineRun nextRun(MachineRun done) {
    return stopped ? null : machines.nextRun(done);
  }

  /** The index of the last entry applied. */
  public long appliedIndex() {
    return state.applied().index();
  }

  private Reply.MemberStatus status() {
    return status.of(files.isInstalling(), stopped);
  }

  // ---- Consensus

  /** Sends the leader what waits for it. */
  private void propose() {
    RaftView view = state.view();
    proposer.send();
    machines.send();
    if (state.knowsLeader()) {
      if (reads.mustAsk(view.term())) {
        out.toRaft(new RaftInput.ReadIndex(reads.ask(view.term())));
      }
      for (long target : requests.transfersToAsk(view.term())) {
        out.toRaft(new RaftInput.TransferLeader(target));
      }
    }
  }

  private void raftChanged(RaftView newer) {
    RaftView older = state.view();
    state.setView(newer);
    if (newer.leader() != older.leader() && state.knowsLeader()) {
      counts.leaderChanges++;
    }
    parts.forEach(part -> part.viewChanged(older));
    if (newer.leader() != older.leader() || newer.term() != older.term()) {
      out.leadership(leadership());
    }
    duties.leading(newer.isLeader() ? newer.term() : 0, state.nowNanos());
    requests.leaderChanged(newer.leader());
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
    MemberInfo unknown = id == self ? options.self : new MemberInfo(id, "", List.of(), List.of());
    return membership.toReply(membership.members().getOrDefault(id, unknown));
  }

  private void refused(ReplicaInput.Refused refused) {
    if (proposals.hasOwnChange(refused.proposals())) {
      promotion.notPromoted(refused.detail());
    }
    proposer.refused(refused);
    machines.refused(refused);
  }

  private void failed(Caller caller, Reply.Refused refused) {
    if (!machines.outcomeFailed(caller, refused)) {
      answers.answer(caller, refused);
    }
  }

  // ---- Snapshots

  /** Continues with the state of an installed snapshot. */
  private void installed(StateMachine restored) {

    counts.snapshotsInstalled++;
    checks.restart();
    state.install(restored);
    watches.moveTo(restored.store());
    lockWaits.restart();
    parts.forEach(part -> part.storeReplaced(ReplicaPart.Replacement.SNAPSHOT));
    duties.restart(restored.store(), state.nowNanos());
    proposer.overtaken(proposals.overtaken(restored.lastNumber(self)));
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
    long now = state.nowNanos();
    parts.forEach(ReplicaPart::tick);
    history.tick(now, this::status);
    requests.tick(Proposer.noLeader(state));
    slow.tick(now);
    boolean isApplying =
        canApply() || (applier.awaitsMachine() && state.machines().legacy().stuck().isEmpty());
    if (contact.tick(isApplying, watches.needsLeader() || lockWaits.needsLeader()) && !stopped) {
      out.toRaft(new RaftInput.ReadIndex(reads.probe()));
    }
    watches.tick(now);
    lockWaits.tick();
    if (!stopped) {
      for (Command command : duties.due(state.store(), now)) {
        proposeOwn(new Envelope.KeyValueCommand(command));
      }
      publication.propose(this::proposeOwn);
      if (state.knowsLeader()) {
        cluster.propose(this::proposeOwn);
        checks.propose(this::proposeOwn);
        if (checks.divergedSince() == 0) {
          promotion.propose(this::proposePromotion);
          machines.propose(this::proposeOwn);
        }
      }
    }
  }

  private void proposeOwn(Envelope.Payload payload) {
    proposals.addOwn(Envelope.encode(payload), null);
  }

  private void proposePromotion(Envelope.Change context) {
    proposals.addOwn(
        Envelope.encode(context), ConfChange.of(ConfChange.OperationType.ADD_VOTER, self));
  }

  private void stop() {
    stopped = true;
    if (state.machines().legacy().run() != null) {
      state.machines().legacy().run().close();
    }
    duties.stop();
    files.stop();
    proposals.dropOwn();
    endRequests(new Reply.Refused(Refusal.STOPPING, RequestHandler.STOPPING));
  }

  private void endRequests(Reply.Refused refused) {
    parts.forEach(part -> part.endAll(refused));
    requests.endAll(refused);
  }
}
