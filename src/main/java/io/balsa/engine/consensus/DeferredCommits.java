package io.balsa.engine.consensus;

import io.balsa.engine.PeerSignal;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reduces traffic by delaying a leader's empty appends, whose only purpose is to raise a follower's
 * commit index. The next message to that follower can then carry the index instead. The Raft core
 * sees only a delayed or lost message.
 *
 * <p>Appends are delayed only if none of the follower's clients waits for the commit. The follower
 * must have reported that it has no watchers or lock waiters, and must not have forwarded a request
 * recently.
 */
final class DeferredCommits {
  // A forwarded request suspends deferral for at least one full tick.
  private static final int REQUEST_TICKS = 2;

  /** A follower without watchers. */
  private static final class Follower {
    private long sentCommit;
    private long deferredFrom; // The tick from which appends may be deferred.
    private Message.AppendRequest held; // The deferred append, or null.
  }

  private final RaftLoopOptions options;
  private final RawNode node;
  private final Consumer<Message> toPeers;
  private final Map<Long, Follower> followers = new TreeMap<>();
  private int holding;
  private long ticks;
  private boolean isWatched;
  private long reportedInTerm; // 0 if the report to the leader must be repeated.

  /**
   * Creates an instance that defers nothing until a follower reports.
   *
   * @param toPeers receives the messages to send now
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

  /** Sets whether this member's clients wait for entries that other members propose. */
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

  /** Handles a follower's report of whether it has watchers or lock waiters. */
  void reported(long member, long term, PeerSignal.Watched report) {
    if (report.isWatched()) {
      forget(member);
    } else if (node.isLeader() && term == node.term()) {
      followers.computeIfAbsent(member, id -> new Follower());
    }
  }

  /**
   * Suspends deferral for a follower that has forwarded a proposal or a read, because its client
   * waits for the commit index.
   */
  void requested(long member) {
    Follower follower = followers.get(member);
    if (follower != null) {
      follower.deferredFrom = ticks + REQUEST_TICKS;
    }
  }

  /** Stops deferring appends to the given member until it reports again. */
  void forget(long member) {
    Follower follower = followers.remove(member);
    if (follower != null) {
      release(follower);
    }
  }

  /** Stops deferring appends to every member until it reports again. */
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

  /** Sends all deferred appends. */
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
