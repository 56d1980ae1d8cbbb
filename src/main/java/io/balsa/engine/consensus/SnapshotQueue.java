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
 * Lets a leader send a few snapshots at a time, since they share its disk and its network with the
 * clients. Learners take their turns in the order of their arrival, and are told that they wait. A
 * voter never waits: the quorum may depend on it.
 *
 * <p>The core asks again for a member that was turned down, whenever that answers a heartbeat.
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
  private final Map<Long, Long> requestedAt =
      new LinkedHashMap<>(); // By member, the first in front.
  private int ahead; // Of this member in its leader's queue; 0 unless it waits there.
  private long notifiedAt;
  private long ticks;

  /**
   * Nobody waits yet.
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

  /** Whether the member may be sent a snapshot now. It keeps its place until {@link #sending}. */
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

  /** The member's transfer begins. */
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

  /** The leader says that this member waits. */
  void onQueued(PeerSignal.Queued queued) {
    if (ahead == 0) {
      logger.info("waiting for the leader's snapshot membersAhead={}", queued.ahead());
    }
    ahead = queued.ahead();
    notifiedAt = ticks;
    onChange.run();
  }

  /** This member has its snapshot. */
  void received() {
    ahead = 0;
    onChange.run();
  }

  /** Why this member does not catch up, while it waits in its leader's queue. */
  Optional<String> waitReason() {
    return ahead == 0
        ? Optional.empty()
        : Optional.of("waiting for the leader's snapshot, behind " + ahead + " other members");
  }
}
