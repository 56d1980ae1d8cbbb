package io.balsa.engine.replica;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.replication.Reads;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.Proposer;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.request.Reply;
import java.util.List;

/**
 * Queues linearizable requests until this member has obtained a read index from the leader and
 * applied the log up to it. Waiting requests are batched, so that one ReadIndex round serves many
 * of them.
 */
final class ReadRounds implements ReplicaPart {
  private final ReplicaState state;
  private final AnswerBatches answers;
  private final SlowRequests slow;
  private final Reads<ClientRequest> reads;

  /**
   * Creates an empty queue.
   *
   * @param firstContext the id of the first round; see {@link Reads} for why it is random
   */
  ReadRounds(ReplicaState state, AnswerBatches answers, SlowRequests slow, long firstContext) {
    this.state = state;
    this.answers = answers;
    this.slow = slow;
    this.reads = new Reads<>(firstContext);
  }

  void add(ClientRequest clientRequest) {
    if (reads.size() >= state.options().readsMax) {
      String detail = Text.format("%d reads are waiting, which is the limit", reads.size());
      answers.refuse(clientRequest, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    } else {
      reads.add(clientRequest);
    }
  }

  /** Drops the request to open a watch that its client has closed. */
  void dropWatch(String address, long watch) {
    reads.takeIf(read -> read.opens(address, watch));
  }

  /** Begins a round if one is due. A leader must be known. */
  void send() {
    long term = state.view().term();
    if (reads.mustAsk(term)) {
      state.out().toRaft(new RaftInput.ReadIndex(reads.ask(term)));
    }
  }

  /** Begins a round without requests, to test the contact with the leader. */
  void probe() {
    state.out().toRaft(new RaftInput.ReadIndex(reads.probe()));
  }

  void confirmed(ReplicaInput.ReadReady ready) {
    reads.confirmed(ready.context(), ready.index());
  }

  /** Removes and returns the requests whose read index is applied. */
  List<ClientRequest> takeReady() {
    return reads.takeReady(state.applied().index());
  }

  @Override
  public void tick() {
    if (reads.size() == 0) {
      return;
    }
    state.nextTick().soon();
    long now = state.nowNanos();
    reads.tick();
    for (ClientRequest late : reads.takeIf(read -> read.isLate(now))) {
      slow.timedOut(late, now);
      answers.refuse(late, new Reply.Refused(Refusal.NO_LEADER, Proposer.noLeader(state)));
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    reads.takeIf(read -> true).forEach(read -> answers.refuse(read, refused));
  }
}
