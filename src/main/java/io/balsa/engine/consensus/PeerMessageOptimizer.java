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
 * Stands between the raft loop and its peers, and saves messages: see {@link ReadQuorum} and {@link
 * DeferredCommits}. The core stays as its reference has it. Safety does not depend on when a held
 * message is released.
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

  /** Sees each message from a peer before the core; returns true if the core must not get it. */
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

  /** The next {@link #send} leaves nothing held back. */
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

  /** This member has become leader, and has not appended an entry yet. */
  void elected() {
    reads.elected();
    commits.forgetAll();
  }

  /** Whether this member's clients wait for entries that others propose. */
  void watched(boolean isWatched) {
    commits.watched(isWatched);
  }

  /** The member may come back as another process. */
  void unreachable(long member) {
    commits.forget(member);
  }
}
