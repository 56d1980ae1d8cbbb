package io.balsa.engine.consensus;

import io.balsa.engine.PeerSignal;
import io.balsa.raft.RawNode;
import io.balsa.raft.Status;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Limits how many snapshots a leader sends at once, because the transfers compete with clients for
 * its disk and network.
 *
 * <p>Learners wait in arrival order, and are told their position in the queue. A voter never waits,
 * because the quorum may depend on it. The Raft core retries a postponed transfer whenever the
 * learner responds to a heartbeat.
 */
final class SnapshotQueue {
  static final int TRANSFERS_MAX = 3;

  private final long self;
  private final int electionTicks;
  private final RawNode node;
  private final Consumer<Message> toPeers;
  private final Runnable onChange;
  private final Logger logger;
  private final Set<Long> receivers = new TreeSet<>();
  // The waiting learners in queue order, each with the tick of the latest request for its
  // snapshot.
  private final Map<Long, Long> requestedAt = new LinkedHashMap<>();
  // How many members precede this member in the leader's queue; 0 if it is not queued.
  private int ahead;
  private long notifiedAt;
  private long ticks;

  /**
   * Creates an empty queue.
   *
   * @param onChange runs when {@link #waitReason} may have changed
   */
  SnapshotQueue(
      RaftLoopOptions options,
      RawNode node,
      Consumer<Message> toPeers,
      Runnable onChange,
      Logger logger) {
    this.self = options.memberId();
    this.electionTicks = options.electionTicks();
    this.node = node;
    this.toPeers = toPeers;
    this.onChange = onChange;
    this.logger = logger;
  }

  /**
   * Returns whether the member may be sent a snapshot now. A learner keeps its place in the queue
   * until {@link #sending} is called.
   */
  boolean maySendTo(long member) {
    Status status = node.status();
    receivers.remove(member);
    dropFinished(status);
    if (status.isVoter(member)) {
      return true;
    }
    requestedAt.put(member, ticks);
    return receivers.size() + new ArrayList<>(requestedAt.keySet()).indexOf(member) < TRANSFERS_MAX;
  }

  /** Records that the transfer to the given member has begun. */
  void sending(long member) {
    requestedAt.remove(member);
    receivers.add(member);
  }

  private void dropFinished(Status status) {
    receivers.removeIf(
        member -> {
          Progress progress = status.progress().get(member);
          return progress == null || progress.state() != ProgressState.SNAPSHOT;
        });
  }

  void tick() {
    ticks++;
    if (ahead > 0 && ticks - notifiedAt > 2L * electionTicks) {
      ahead = 0;
      onChange.run();
    }
    if (!requestedAt.isEmpty()) {
      requestedAt.values().removeIf(at -> !node.isLeader() || ticks - at > electionTicks);
      if (ticks % electionTicks == 0) {
        notifyWaitingLearners();
      }
    }
  }

  private void notifyWaitingLearners() {
    dropFinished(node.status());
    int before = receivers.size();
    for (long member : List.copyOf(requestedAt.keySet())) {
      if (before >= TRANSFERS_MAX) {
        toPeers.accept(
            new Message.Signal(self, member, node.term(), new PeerSignal.Queued(before)));
      }
      before++;
    }
  }

  /** Handles the leader's signal that this member's snapshot is queued. */
  void onQueued(PeerSignal.Queued queued) {
    if (ahead == 0) {
      logger.info("waiting for the leader's snapshot membersAhead={}", queued.ahead());
    }
    ahead = queued.ahead();
    notifiedAt = ticks;
    onChange.run();
  }

  /** Records that this member has received its snapshot. */
  void received() {
    ahead = 0;
    onChange.run();
  }

  /** Explains why this member is not catching up, if it is waiting in the leader's queue. */
  Optional<String> waitReason() {
    return ahead == 0
        ? Optional.empty()
        : Optional.of("waiting for the leader's snapshot, behind " + ahead + " other members");
  }
}
