package io.balsa.engine.consensus;

import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.PeerSignal;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reduces the traffic between members by delaying or dropping redundant Raft messages. {@link
 * ReadQuorum} confirms linearizable reads with fewer heartbeats. {@link DeferredCommits} holds back
 * appends that carry only a commit index.
 *
 * <p>This class sits between the Raft loop and the peers, so that the Raft core can keep matching
 * its reference implementation. Safety does not depend on when a delayed message is sent.
 */
final class PeerMessageOptimizer {
  private final Outbox out;
  private final List<Message> sending = new ArrayList<>();
  private final DeferredCommits commits;
  private final ReadQuorum reads;
  private boolean mustRelease;
  private boolean isStopping;

  PeerMessageOptimizer(
      RaftLoopOptions options, RawNode node, Supplier<ConfState> configuration, Outbox out) {
    this.out = out;
    this.commits = new DeferredCommits(options, node, sending::add);
    this.reads = new ReadQuorum(options, node, configuration, commits::send);
  }

  /**
   * Inspects every message from a peer before the core does. Returns true if the message is
   * consumed and must not reach the core.
   */
  boolean take(Message message) {
    if (message instanceof Message.HeartbeatResponse response) {
      reads.answered(response);
    } else if (message instanceof Message.Propose) {
      commits.requested(message.from());
    } else if (message instanceof Message.ReadIndexRequest request) {
      commits.requested(request.from());
      return reads.answer(request);
    } else if (message instanceof Message.Signal signal
        && signal.content() instanceof PeerSignal.Watched report) {
      commits.reported(signal.from(), signal.term(), report);
      return true;
    }
    return false;
  }

  /** Sends the messages of one flush, except for those that can wait. */
  void send(List<Message> messages) {
    for (Message message : messages) {
      reads.send(message);
    }
    if (mustRelease || isStopping) {
      mustRelease = false;
      reads.release();
      commits.release();
    }
    commits.reportToLeader();
    if (!sending.isEmpty()) {
      out.toPeers(new PeerInput.Send(sending));
      sending.clear();
    }
  }

  boolean isHolding() {
    return reads.isHolding() || commits.isHolding();
  }

  /** Makes the next {@link #send} include all messages that are held back. */
  void release() {
    mustRelease = true;
  }

  /** Holds nothing back from now on. */
  void stopping() {
    isStopping = true;
  }

  void tick() {
    reads.tick();
    commits.tick();
    release();
  }

  /** Resets the state. Call it when this member becomes leader, before it appends an entry. */
  void elected() {
    reads.elected();
    commits.forgetAll();
  }

  /** Sets whether this member's clients wait for entries that other members propose. */
  void watched(boolean isWatched) {
    commits.watched(isWatched);
  }

  /** Forgets an unreachable member's report, because the member may return as a new process. */
  void unreachable(long member) {
    commits.forget(member);
  }
}
