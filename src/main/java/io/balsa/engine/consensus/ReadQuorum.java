package io.balsa.engine.consensus;

import io.balsa.raft.RawNode;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Confirms a leader's reads with fewer messages than the core, which asks every member.
 *
 * <p>The heartbeats of a read go to the quorum that answered first last time. Those for the other
 * members are held back, and dropped when the read is confirmed. To the core this is delay or loss
 * of a message.
 *
 * <p>A follower's read needs no heartbeat if that follower and the leader are a quorum. A member
 * forwards a request only to the leader of its own term, and terms only rise. So when the request
 * left, which is after the read began, the follower had not voted in a later term than the
 * leader's. The leader has not either, so no later leader was elected before the read began.
 */
final class ReadQuorum {
  /** Another member, in one term of this leader. */
  private static final class Follower {
    private long requested; // The newest position that the core has sent it.
    private long answered;
    private boolean isSpare; // The others confirmed the last read without it.
    private Message.Heartbeat held; // Null for none.
  }

  private final RaftLoopOptions options;
  private final RawNode node;
  private final Supplier<ConfState> configuration;
  private final Consumer<Message> toPeers;
  private final Map<Long, Follower> followers = new TreeMap<>();
  private int holding;
  private long confirmed; // A position.
  private long lastOfEarlierTerms; // An index.
  private long ticks;

  /**
   * Holds nothing back yet.
   *
   * @param toPeers takes the messages that are to be sent now
   */
  ReadQuorum(
      RaftLoopOptions options,
      RawNode node,
      Supplier<ConfState> configuration,
      Consumer<Message> toPeers) {
    this.options = options;
    this.node = node;
    this.configuration = configuration;
    this.toPeers = toPeers;
  }

  /** This member has become leader, and has not appended an entry yet. */
  void elected() {
    followers.clear();
    holding = 0;
    confirmed = 0;
    lastOfEarlierTerms = node.lastIndex();
  }

  void tick() {
    if (++ticks % options.electionTicks() == 0) {
      followers.values().forEach(follower -> follower.isSpare = false); // It may be faster now.
    }
  }

  /** Answers a follower's request if that takes no heartbeats; returns whether it did. */
  boolean answer(Message.ReadIndexRequest request) {
    long reader = request.from();
    boolean isConfirmed =
        node.isLeader()
            && node.commit() > lastOfEarlierTerms // Or the commit index may be too low.
            && reader != options.memberId()
            && isQuorum(member -> member == reader);
    if (isConfirmed) {
      toPeers.accept(
          new Message.ReadIndexResponse(
              options.memberId(), reader, node.term(), node.commit(), request.context()));
    }
    return isConfirmed;
  }

  /** Sends a message or holds it back. */
  void send(Message message) {
    if (message instanceof Message.Heartbeat heartbeat && heartbeat.readPosition() > 0) {
      Follower follower = followers.computeIfAbsent(heartbeat.to(), id -> new Follower());
      // The heartbeat of a tick repeats the position, and must go.
      boolean isHeld = follower.isSpare && heartbeat.readPosition() > follower.requested;
      follower.requested = heartbeat.readPosition();
      hold(follower, isHeld ? heartbeat : null);
      if (isHeld) {
        return;
      }
    }
    toPeers.accept(message);
  }

  private void hold(Follower follower, Message.Heartbeat heartbeat) {
    holding += (heartbeat == null ? 0 : 1) - (follower.held == null ? 0 : 1);
    follower.held = heartbeat;
  }

  /** Notes a response, which the core gets too. */
  void answered(Message.HeartbeatResponse response) {
    long position = response.readPosition();
    Follower sender = followers.get(response.from());
    if (sender == null || response.term() != node.term() || position <= confirmed) {
      return;
    }
    sender.answered = Math.max(sender.answered, position);
    if (isQuorum(member -> hasAnswered(member, position))) {
      confirmed = position;
      for (Follower follower : followers.values()) {
        follower.isSpare = follower.answered < position;
        if (follower.requested <= position) {
          hold(follower, null);
        }
      }
    }
  }

  private boolean hasAnswered(long member, long position) {
    Follower follower = followers.get(member);
    return follower != null && follower.answered >= position;
  }

  /** Whether this member and those that pass the test are a quorum. */
  private boolean isQuorum(LongPredicate passes) {
    ConfState members = configuration.get();
    return isMajority(members.voters(), passes)
        && (!members.isJoint() || isMajority(members.votersOutgoing(), passes));
  }

  private boolean isMajority(List<Long> voters, LongPredicate passes) {
    int count = 0;
    for (long voter : voters) {
      count += voter == options.memberId() || passes.test(voter) ? 1 : 0;
    }
    return count > voters.size() / 2;
  }

  boolean isHolding() {
    return holding > 0;
  }

  /** Sends all that is held back. */
  void release() {
    for (Follower follower : followers.values()) {
      if (follower.held != null) {
        toPeers.accept(follower.held);
        hold(follower, null);
      }
    }
  }
}
