package io.balsa.engine.replica;

import io.balsa.data.LeaderPriority;
import io.balsa.data.Refusal;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.replication.Transfers;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.Proposer;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.request.Reply;
import io.balsa.raft.message.Message;

/**
 * Handles clients' requests to transfer Raft leadership. It validates the target, passes the
 * request to the leader, and replies once the new leader is known.
 */
final class LeaderTransferHandler implements ReplicaPart {
  private final ReplicaState state;
  private final AnswerBatches answers;
  private final StateReader reader;
  private final Transfers transfers = new Transfers();

  LeaderTransferHandler(ReplicaState state, AnswerBatches answers, StateReader reader) {
    this.state = state;
    this.answers = answers;
    this.reader = reader;
  }

  /** Queues a transfer and returns null, or returns the reply if there is nothing to wait for. */
  Reply begin(ClientRequest clientRequest, String targetName) {
    Membership membership = state.membership();
    long self = state.self();
    long leader = state.view().leader();
    long target = Message.NOBODY;
    if (!targetName.isEmpty()) {
      MemberInfo member = membership.find(targetName);
      if (member == null) {
        return ChangePlanner.noMember(state.membership(), targetName);
      }
      target = member.id();
      if (!membership.isVoter(target)) {
        return new Reply.Refused(Refusal.CONFLICT, targetName + " is a learner: it cannot lead");
      }
      if (target != leader && state.view().priority(target) == LeaderPriority.NEVER) {
        return new Reply.Refused(
            Refusal.CONFLICT, targetName + " has leader priority 0: it must not lead");
      }
    } else if (membership.confState().voters().size() == 1) {
      return new Reply.Refused(Refusal.CONFLICT, "there is no other voter");
    } else if (!state.view().isLeader() && membership.isVoter(self)) {
      // Only the leader knows which log is longest. This member is at least known to be alive.
      target = self;
    }
    if (target != Message.NOBODY && target == leader) {
      return reader.members(leader);
    }
    if (transfers.isFull()) {
      return new Reply.Refused(
          Refusal.TOO_MANY_REQUESTS, "a leadership transfer is already in progress");
    }
    transfers.add(clientRequest.caller(), clientRequest.deadlineNanos(), target, leader);
    return null;
  }

  /** Sends the requests that the leader of this term has not seen. A leader must be known. */
  void send() {
    for (long target : transfers.toAsk(state.view().term())) {
      state.out().toRaft(new RaftInput.TransferLeader(target));
    }
  }

  @Override
  public void viewChanged(RaftView older) {
    long leader = state.view().leader();
    for (Transfers.Transfer done : transfers.takeIf(each -> each.isFulfilled(leader))) {
      answers.answer(done.caller(), reader.members(leader));
    }
  }

  @Override
  public void tick() {
    if (transfers.isEmpty()) {
      return;
    }
    state.nextTick().soon();
    for (Transfers.Transfer late : transfers.takeIf(each -> each.isLate(state.nowNanos()))) {
      answers.answer(
          late.caller(),
          late.isAsked()
              ? new Reply.Refused(Refusal.TIMEOUT, true, "the leadership transfer timed out")
              : new Reply.Refused(Refusal.NO_LEADER, Proposer.noLeader(state)));
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    for (Transfers.Transfer transfer : transfers.takeIf(each -> true)) {
      answers.answer(
          transfer.caller(),
          new Reply.Refused(refused.refusal(), transfer.isAsked(), refused.detail()));
    }
  }
}
