package io.balsa.engine.replica;

import io.balsa.engine.Envelope;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.replica.replication.Membership;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.replica.store.AnswerQueue;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.LeaderDuties;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.replica.store.Tokens;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Applies committed entries in order, and answers the clients that wait for them. It works in short
 * steps, because a member that starts or was cut off has a long log to apply.
 */
final class Applier {
  // Some hundred puts, also in transactions: a JVM that has just started needs 30 ms for them.
  private static final long STEP_BYTES_MAX = 64 << 10;

  private final long self;
  private final int stepEntriesMax;
  private final ReplicaState state;
  private final Proposals proposals;
  private final LeaderDuties duties;
  private final Tokens tokens;
  private final StateReader reader;
  private final AnswerQueue unanswered;
  private final Notices notices;

  /** Takes the notices of members as they are applied. */
  interface Notices {
    void applied(long origin, Envelope.Notice notice);
  }

  /**
   * Entries to apply.
   *
   * @param sinceNanos when they were known to be committed
   */
  private record Batch(Message.StorageApply apply, long sinceNanos) {}

  private final Deque<Batch> batches = new ArrayDeque<>();
  private List<ConfChange> changes = List.of(); // Of the batch that is being applied.
  private int done; // Entries of it.

  private boolean membersChanged = true;
  private boolean removed;

  Applier(
      ReplicaState state,
      Proposals proposals,
      LeaderDuties duties,
      Tokens tokens,
      StateReader reader,
      AnswerQueue unanswered,
      Notices notices) {
    this.unanswered = unanswered;
    this.notices = notices;
    this.self = state.options.self.id();
    this.stepEntriesMax = state.options.applyEntriesMax;
    this.state = state;
    this.proposals = proposals;
    this.duties = duties;
    this.tokens = tokens;
    this.reader = reader;
  }

  void add(Message.StorageApply batch) {
    batches.add(new Batch(batch, state.nowNanos));
  }

  boolean hasWork() {
    return !batches.isEmpty();
  }

  /**
   * Whether a batch is applied in part. The raft loop does not know of it yet, so a snapshot of
   * this state would remove log entries that the loop still reads.
   */
  boolean isWithinBatch() {
    return done > 0 || state.machine.store().isChanging();
  }

  /** Whether the next entry needs a value that was missing. */
  boolean isWaiting() {
    return state.machine.store().isWaiting();
  }

  /**
   * Applies some entries, at least one if there is any, and answers their clients. Reports each
   * complete batch to the raft loop.
   */
  void step() {
    int entries = 0;
    long bytes = 0;
    Effort effort = state.options.applyEffort.get();
    while (!batches.isEmpty()) {
      Message.StorageApply batch = batches.element().apply();
      while (done < batch.entries().size()) {
        if (entries == stepEntriesMax || bytes >= STEP_BYTES_MAX || effort.isSpent()) {
          return;
        }
        Entry entry = batch.entries().get(done);
        boolean wasChanging = state.machine.store().isChanging();
        if (!apply(entry, effort)) {
          return;
        }
        done++;
        entries = wasChanging ? stepEntriesMax : entries + 1; // Others have waited for its end.

        bytes += entry.data().length();
      }
      batches.remove();
      state.out.toRaft(new RaftInput.Applied(batch, changes));
      changes = List.of();
      done = 0;
    }
  }

  /** Returns false if the entry needs more steps. */
  private boolean apply(Entry entry, Effort effort) {
    StateMachine.Outcome outcome = null;
    if (entry.index() > state.machine.applied().index()) { // Or an installed snapshot has it.
      outcome = state.machine.apply(entry, effort);
      if (outcome == null) {
        return false;
      }
      state.quota.seen(entry.data().length());
      took(entry, outcome);
    }
    if (entry.type() != EntryType.NORMAL) {
      changes = changes.isEmpty() ? new ArrayList<>() : changes;
      changes.add(inForce(entry, outcome));
    }
    return true;
  }

  private static ConfChange inForce(Entry entry, StateMachine.Outcome outcome) {
    if (outcome instanceof StateMachine.Outcome.Reconfigured reconfigured) {
      return reconfigured.change();
    }
    if (outcome instanceof StateMachine.Outcome.ChangeRefused refused) {
      return refused.cancelled();
    }
    return StateMachine.cancelled(entry);
  }

  /** Answers the client of an applied entry, and updates leases, tokens and members. */
  private void took(Entry entry, StateMachine.Outcome outcome) {
    proposals.termApplied(entry.term());
    if (outcome instanceof StateMachine.Outcome.Applied applied) {
      state.counts.proposalsApplied++;
      follow(applied.command(), applied.result());
      Proposals.Pending pending = waitingFor(entry, outcome);
      if (pending != null) {
        state.history.written(state.nowNanos - pending.sinceNanos());
        state.slow.applied(pending, batches.element().sinceNanos(), state.nowNanos);
        answer(pending, applied.result());
      }
    } else if (outcome instanceof StateMachine.Outcome.Noticed noticed) {
      waitingFor(entry, outcome);
      notices.applied(noticed.origin(), noticed.notice());
    } else if (outcome instanceof StateMachine.Outcome.AuthApplied applied) {
      state.counts.proposalsApplied++;
      if (applied.answer() instanceof AuthAnswer.Token token) {
        tokens.add(token, state.nowNanos);
      }
      Proposals.Pending pending = waitingFor(entry, outcome);
      if (pending != null) {
        state.answers.answer(pending.caller(), StateReader.auth(applied.answer()));
      }
    } else if (outcome instanceof StateMachine.Outcome.Nothing
        || (outcome instanceof StateMachine.Outcome.ChangeRefused refused
            && refused.refusal() == null)) {
      if (outcome.origin() == self) {
        proposals.skipped(outcome.number());
      }
    } else {
      answerMembers(waitingFor(entry, outcome), outcome);
    }
  }

  private void answer(Proposals.Pending pending, Result result) {
    if (result instanceof Result.Unread unread) {
      unanswered.add(
          ClientRequest.applied(pending, state.nowNanos), reader.begin(unread, pending.kind()));
    } else {
      state.answers.answer(pending.caller(), reader.applied(result, pending.kind()));
    }
  }

  private Proposals.Pending waitingFor(Entry entry, StateMachine.Outcome outcome) {
    return outcome.origin() == self
        ? proposals.applied(outcome.number(), entry.data(), state.nowNanos)
        : null;
  }

  private void answerMembers(Proposals.Pending pending, StateMachine.Outcome outcome) {
    Reply reply = null;
    if (outcome instanceof StateMachine.Outcome.ChangeRefused refused) {
      reply = new Reply.Refused(refused.refusal());
    } else {
      tookMembers();
      if (outcome instanceof StateMachine.Outcome.Reconfigured reconfigured) {
        reply = reader.members(reconfigured.about() == null ? 0 : reconfigured.about().id());
      }
    }
    if (pending != null && reply != null) {
      state.answers.answer(pending.caller(), reply);
    }
  }

  /** Keeps the clocks of leases in step with the state. */
  private void follow(Command command, Result result) {
    if (command instanceof Command.Write) {
      return;
    }
    if (command instanceof Command.LeaseCheckpoint checkpoint) {
      for (Command.Remaining left : checkpoint.leases()) {
        state
            .machine
            .store()
            .lease(left.id())
            .ifPresent(lease -> duties.leases().recorded(lease, state.nowNanos));
      }
      return;
    }
    if (result instanceof Result.Lease lease) {
      if (!(command instanceof Command.LeaseExpire)) { // Then it came too late.
        duties.renewed(state.machine.store().lease(lease.id()).orElseThrow(), state.nowNanos);
      }
    } else if (result instanceof Result.LeaseEnded leaseEnded) {
      duties.leases().ended(leaseEnded.id());
      if (command instanceof Command.LeaseExpire) {
        state.counts.leasesExpired++;
      }
    }
  }

  void tookMembers() {
    membersChanged = true;
    removed |= state.machine.membership().removed().contains(self);
  }

  /** Tells the peer transport the members, if they changed. */
  void tellPeers() {
    Membership membership = state.machine.membership();
    // A joining member has an empty state, which must not look as if all members were removed.
    if (membersChanged && !membership.members().isEmpty()) {
      state.out.toPeers(
          new PeerInput.Members(List.copyOf(membership.members().values()), membership.removed()));
    }
    membersChanged = false;
  }

  /** Ends the member if the log has removed it. */
  void tellRemoved() {
    if (removed) {
      removed = false;
      state.out.removed();
    }
  }
}
