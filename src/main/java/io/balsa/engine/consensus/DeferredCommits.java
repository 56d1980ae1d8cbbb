package io.balsa.engine.consensus;

import io.balsa.engine.PeerSignal;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds back a leader's appends that only raise a follower's commit index, so that the next message
 * can carry the index instead. To the core this is delay or loss of a message.
 *
 * <p>It applies only to a follower that has said that no watcher or lock waiter depends on it, and
 * that has forwarded no request lately. Followers of older releases never say so.
 */
final class DeferredCommits {
  private static final int REQUEST_TICKS = 2; // A forwarded request counts for one tick at least.

  /** A follower without watchers. */
  private static final class Follower {
    private long sentCommit;
    private long deferredFrom; // A tick.
    private Message.AppendRequest held; // Null for none.
  }

  private final RaftLoopOptions options;
  private final RawNode node;
  private final Consumer<Message> toPeers;
  private final Map<Long, Follower> followers = new TreeMap<>();
  private int holding;
  private long ticks;
  private boolean isWatched;
  private long reportedInTerm; // 0 if the leader must be told again.

  /**
   * Defers nothing yet.
   *
   * @param toPeers takes the messages that are to be sent now
   */
  DeferredCommits(RaftLoopOptions options, RawNode node, Consumer<Message> toPeers) {
    this.options = options;
    this.node = node;
    this.toPeers = toPeers;
  }

  void tick() {
    ticks++;
    if (ticks % options.electionTicks() == 0) {
      reportedInTerm = 0; // The signal may have been lost.
    }
  }

  // ---- As a follower

  /** Whether this member's clients wait for entries that others propose. */
  void watched(boolean isWatchedNow) {
    isWatched = isWatchedNow;
    reportedInTerm = 0;
  }

  /** Sends the leader a signal if one is due. */
  void reportToLeader() {
    if (reportedInTerm != node.term() && !node.isLeader() && node.leader() != Message.NOBODY) {
      reportedInTerm = node.term();
      toPeers.accept(
          new Message.Signal(
              options.memberId(), node.leader(), node.term(), new PeerSignal.Watched(isWatched)));
    }
  }

  // ---- As a leader

  /** A follower has said in this term whether it is watched. */
  void reported(long member, long term, PeerSignal.Watched report) {
    if (report.isWatched()) {
      forget(member);
    } else if (node.isLeader() && term == node.term()) {
      followers.computeIfAbsent(member, id -> new Follower());
    }
  }

  /** A follower has forwarded a proposal or a read, whose client waits for the commit index. */
  void requested(long member) {
    Follower follower = followers.get(member);
    if (follower != null) {
      follower.deferredFrom = ticks + REQUEST_TICKS;
    }
  }

  /** Defers nothing for this member until it reports again. */
  void forget(long member) {
    Follower follower = followers.remove(member);
    if (follower != null) {
      release(follower);
    }
  }

  /** The same for all members. */
  void forgetAll() {
    release();
    followers.clear();
  }

  /** Sends a message or holds it back. The messages to one member keep their order. */
  void send(Message message) {
    Follower follower = followers.get(message.to());
    if (follower == null) {
      toPeers.accept(message);
      return;
    }
    long commit = commitOf(message);
    if (follower.held != null && follower.held.commit() <= commit) {
      follower.held = null;
      holding--;
    }
    release(follower);
    if (message instanceof Message.AppendRequest append
        && append.entries().isEmpty()
        && commit > follower.sentCommit
        && ticks >= follower.deferredFrom) {
      follower.held = append;
      holding++;
    } else {
      follower.sentCommit = Math.max(follower.sentCommit, commit);
      toPeers.accept(message);
    }
  }

  private static long commitOf(Message message) {
    if (message instanceof Message.AppendRequest append) {
      return append.commit();
    }
    return message instanceof Message.Heartbeat heartbeat ? heartbeat.commit() : 0;
  }

  boolean isHolding() {
    return holding > 0;
  }

  /** Sends all that is held back. */
  void release() {
    followers.values().forEach(this::release);
  }

  private void release(Follower follower) {
    if (follower.held != null) {
      follower.sentCommit = follower.held.commit();
      toPeers.accept(follower.held);
      follower.held = null;
      holding--;
    }
  }
}
