package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.raft.message.Entry;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Sends a member's queued {@link Proposals} to the Raft leader. It reports a failure to the caller
 * when a proposal is refused, times out, or waits so long that it can no longer finish in time.
 */
public final class Proposer implements ReplicaPart {
  private static final Reply.Refused TIMED_OUT =
      new Reply.Refused(Refusal.TIMEOUT, true, "timed out; the write may still be committed");
  static final Reply.Refused OVERLOADED =
      new Reply.Refused(
          Refusal.TOO_MANY_REQUESTS,
          "the request cannot finish within its timeout, because other writes are ahead of it:"
              + " send fewer at once");

  private final ReplicaState state;
  private final Proposals proposals;
  private final SlowRequests slow;
  private final BiConsumer<Caller, Reply.Refused> failed;

  public Proposer(
      ReplicaState state,
      Proposals proposals,
      SlowRequests slow,
      BiConsumer<Caller, Reply.Refused> failed) {
    this.state = state;
    this.proposals = proposals;
    this.slow = slow;
    this.failed = failed;
  }

  /** Returns the error text for a request that timed out while waiting for the leader. */
  public static String noLeader(ReplicaState state) {
    return state.knowsLeader()
        ? "the leader did not respond in time: is it connected to a majority of the voters?"
        : "no leader is known: is a majority of the voters running and connected?";
  }

  public Proposals proposals() {
    return proposals;
  }

  /** Sends the queued proposals to the leader. */
  public void send() {
    RaftView view = state.view();
    // A new member's first snapshot would leave the outcome of its proposals unknown.
    boolean takesClients =
        !state.cluster().awaitsHistory()
            && !state.awaitsFirstVersion()
            && !state.membership().members().isEmpty();
    if (!state.knowsLeader() || view.transferring()) {
      proposals.dropOwn();
    } else if (proposals.canSend(takesClients)) {
      List<Entry> entries = proposals.send(view.term(), takesClients, state.nowNanos());
      state.out().toRaft(new RaftInput.Propose(view.term(), entries, proposals.takeTraces()));
    }
  }

  /** Handles refused proposals. Numbers that belong to another proposer are ignored. */
  public void refused(ReplicaInput.Refused refused) {
    Refusal refusal = refusal(refused.code());
    if (refusal == Refusal.NO_LEADER) {
      proposals.refusedForNow(refused.proposals(), state.view().term());
      return;
    }
    for (Proposals.Pending pending : proposals.refused(refused.proposals())) {
      fail(pending, new Reply.Refused(refusal, refused.detail()));
    }
  }

  /**
   * Returns the refusal with the given name. A leader on a later release may send an unknown name.
   */
  private static Refusal refusal(String code) {
    for (Refusal refusal : Refusal.values()) {
      if (refusal.name().equals(code)) {
        return refusal;
      }
    }
    return Refusal.CONFLICT;
  }

  /**
   * Fails proposals with an unknown outcome, because a newly installed snapshot may include them.
   */
  public void overtaken(List<Proposals.Pending> overtaken) {
    String detail = "a snapshot was installed meanwhile, and it may already contain the write";
    overtaken.forEach(pending -> fail(pending, new Reply.Refused(Refusal.TIMEOUT, true, detail)));
    proposals.termApplied(state.applied().term());
  }

  @Override
  public void viewChanged(RaftView older) {
    RaftView newer = state.view();
    if (newer.leader() != older.leader()
        || newer.term() != older.term()
        || newer.transferring() != older.transferring()) {
      proposals.leaderChanged();
    }
  }

  @Override
  public void tick() {
    long now = state.nowNanos();
    proposals.tick(now);
    if (proposals.isIdle()) {
      return;
    }
    state.nextTick().soon();
    for (Proposals.Pending late :
        proposals.takeIf(pending -> pending.isLate(now) || proposals.isHopeless(pending, now))) {
      slow.timedOut(late, now);
      fail(late, late.isSent() ? TIMED_OUT : refusalOfUnsent(now));
    }
  }

  private Reply.Refused refusalOfUnsent(long nowNanos) {
    return proposals.isDraining(nowNanos)
        ? OVERLOADED
        : new Reply.Refused(Refusal.NO_LEADER, noLeader(state));
  }

  @Override
  public void stop() {
    proposals.dropOwn();
  }

  @Override
  public void endAll(Reply.Refused refused) {
    for (Proposals.Pending pending : proposals.takeIf(each -> true)) {
      failed.accept(
          pending.caller(),
          new Reply.Refused(refused.refusal(), pending.isSent(), refused.detail()));
    }
  }

  private void fail(Proposals.Pending pending, Reply.Refused refused) {
    state.counts().proposalsFailed++;
    failed.accept(pending.caller(), refused);
  }
}
