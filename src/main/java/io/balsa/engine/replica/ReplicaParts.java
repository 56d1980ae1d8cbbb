package io.balsa.engine.replica;

import io.balsa.engine.LogMemory;
import io.balsa.engine.RaftView;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.cluster.ClusterDuties;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.cluster.LeaderContact;
import io.balsa.engine.replica.lock.LockWaits;
import io.balsa.engine.replica.machine.MachineHandler;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.snapshot.StateFiles;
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
import io.balsa.engine.replica.store.Hashes;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.LeaderDuties;
import io.balsa.engine.replica.store.Proposer;
import io.balsa.engine.replica.store.Quota;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.replica.store.Tokens;
import io.balsa.engine.replica.watch.WatchDesk;
import io.balsa.engine.request.Reply;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Creates and wires together the components of a replica, such as the handlers of reads, writes and
 * watches. It forwards each event, such as a tick or a leader change, to all of them in a fixed
 * order.
 */
final class ReplicaParts implements ReplicaPart {
  final ReplicaState state;
  final AnswerBatches answers = new AnswerBatches();
  final SampleHistory history = new SampleHistory();
  final SlowRequests slow;
  final Quota quota;
  final AnswerQueue unanswered;
  final HashChecks checks;
  final Proposals proposals;
  final Proposer proposer;
  final ReadRounds rounds;
  final LeaderContact contact;
  final WatchDesk watches;
  final LockWaits lockWaits;
  final LeaderDuties duties;
  final StateReader reader;
  final Tokens tokens;
  final Admission admission;
  final MachineHandler machines;
  final StateFiles files;
  final Hashes hashes;
  final Backups backups;
  final ReadHandler reads;
  final LeaderTransferHandler transfers;
  final StatusReport status;

  // This is an array because every turn of the replica iterates over it, and must not allocate.
  private final ReplicaPart[] all;

  /**
   * Creates the components.
   *
   * @param installed receives the state of an installed snapshot
   * @param isApplying tells whether committed entries are being applied; see {@link
   *     LeaderContact#tick}
   */
  ReplicaParts(
      ReplicaState state,
      ClusterDuties cluster,
      Recovery recovery,
      long firstNumber,
      RandomGenerator random,
      Consumer<StateMachine> installed,
      BooleanSupplier isApplying) {
    StoredValues values = recovery.values();
    long proposedBytes = LogMemory.of(state.options().budget.logBytes()).proposedBytes();
    long keptBytes = values.options().keptBytesMax();
    IndexQuota index = new IndexQuota(state);
    AnswerMemory memory = new AnswerMemory(state.options().budget);
    this.state = state;
    this.slow = new SlowRequests(state);
    this.quota = new Quota(state);
    this.unanswered = new AnswerQueue(state, answers, slow, index, memory, values);
    this.checks = new HashChecks(state);
    this.proposals = new Proposals(state.self(), firstNumber, proposedBytes, keptBytes, random);
    this.proposer = new Proposer(state, proposals, slow, this::failed);
    this.rounds = new ReadRounds(state, answers, slow, random.nextLong());
    this.contact = new LeaderContact(state);
    this.watches = new WatchDesk(state, answers, contact);
    this.lockWaits = new LockWaits(state, answers, contact);
    this.duties = new LeaderDuties(state, index, recovery.leases());
    this.reader = new StateReader(state, memory, duties::leases, firstNumber);
    this.tokens = new Tokens(state);
    this.admission = new Admission(state, cluster, quota, index, proposals, keptBytes, random);
    this.machines =
        new MachineHandler(
            state,
            cluster,
            answers,
            slow,
            admission,
            index,
            reader,
            proposals,
            random,
            this::serves);
    this.files = new StateFiles(state, values, installed);
    this.hashes = new Hashes(answers);
    this.backups = new Backups(state, index, firstNumber);
    this.reads = new ReadHandler(state, answers, slow, reader, unanswered, backups, checks);
    this.transfers = new LeaderTransferHandler(state, answers, reader);
    this.status =
        new StatusReport(
            state, proposals, answers, memory, backups, watches, lockWaits, machines, quota, index,
            checks, history, values);
    this.all = inNotificationOrder(isApplying);
  }

  /** Returns the parts in the order in which they are notified of an event. */
  private ReplicaPart[] inNotificationOrder(BooleanSupplier isApplying) {
    return new ReplicaPart[] {
      checks,
      duties,
      proposer,
      files,
      machines,
      onTick(this::sample),
      rounds,
      tokens,
      reads,
      transfers,
      hashes,
      backups,
      unanswered,
      slow, // Must follow all parts that report timeouts to it.
      onTick(() -> checkContact(isApplying.getAsBoolean())), // The next two parts use its result.
      watches,
      lockWaits,
      // Must be last, so that it also drops the other parts' replies to a client that is gone.
      answers
    };
  }

  private static ReplicaPart onTick(Runnable action) {
    return new ReplicaPart() {
      @Override
      public void tick() {
        action.run();
      }
    };
  }

  private void sample() {
    if (history.isDue(state.nowNanos())) {
      status.sample(files.isInstalling());
    }
    state.nextTick().by(history.dueNanos());
  }

  private void checkContact(boolean isApplying) {
    boolean isNeeded = watches.needsLeader() || lockWaits.needsLeader();
    if (contact.tick(isApplying, isNeeded) && !state.isStopped()) {
      rounds.probe();
    }
    if (lockWaits.size() > 0) {
      state.nextTick().soon();
    }
  }

  private boolean serves() {
    return !state.isStopped() && checks.divergedSince() == 0;
  }

  private void failed(Caller caller, Reply.Refused refused) {
    if (!machines.outcomeFailed(caller, refused)) {
      answers.answer(caller, refused);
    }
  }

  Reply.MemberStatus memberStatus() {
    return status.of(files.isInstalling(), state.isStopped());
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    for (ReplicaPart part : all) {
      if (part.hasWork(hasValues)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public long oldestRevision() {
    long oldest = Long.MAX_VALUE;
    for (ReplicaPart part : all) {
      oldest = Math.min(oldest, part.oldestRevision());
    }
    return oldest;
  }

  @Override
  public void tick() {
    for (ReplicaPart part : all) {
      part.tick();
    }
  }

  @Override
  public void clientGone(String address) {
    for (ReplicaPart part : all) {
      part.clientGone(address);
    }
  }

  @Override
  public void authChanged() {
    for (ReplicaPart part : all) {
      part.authChanged();
    }
  }

  @Override
  public void viewChanged(RaftView older) {
    for (ReplicaPart part : all) {
      part.viewChanged(older);
    }
  }

  @Override
  public void storeReplaced(Replacement why) {
    for (ReplicaPart part : all) {
      part.storeReplaced(why);
    }
  }

  @Override
  public void stop() {
    for (ReplicaPart part : all) {
      part.stop();
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    for (ReplicaPart part : all) {
      part.endAll(refused);
    }
  }
}
