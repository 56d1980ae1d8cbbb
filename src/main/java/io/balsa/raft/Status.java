package io.balsa.raft;

import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.Progress;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * A copy of a member's state at one moment, from {@link RawNode#status}.
 *
 * @param id this member's id
 * @param term the current term
 * @param vote the member voted for in this term, or 0
 * @param commit the highest index known to be committed
 * @param applied the highest index acknowledged as applied
 * @param leader the leader's id, or 0 if none is known
 * @param role this member's role
 * @param transferee the target of a leadership transfer in progress, or 0
 * @param configuration the voters and learners in effect on this member
 * @param progress each member's replication progress, by ascending unsigned id; empty unless this
 *     member is the leader
 */
public record Status(
    long id,
    long term,
    long vote,
    long commit,
    long applied,
    long leader,
    Role role,
    long transferee,
    ConfState configuration,
    SortedMap<Long, Progress> progress) {
  @Override
  public String toString() {
    return "member "
        + Message.name(id)
        + " "
        + role
        + " term "
        + term
        + ", leader "
        + Message.name(leader)
        + ", vote "
        + Message.name(vote)
        + ", commit "
        + commit
        + ", applied "
        + applied
        + (transferee == Message.NOBODY ? "" : ", hands over to " + Message.name(transferee))
        + ", "
        + configuration
        + progress.entrySet().stream()
            .map(peer -> ", " + Message.name(peer.getKey()) + ": " + peer.getValue())
            .collect(Collectors.joining());
  }

  /** Returns whether the configuration is {@linkplain ConfState#isJoint joint}. */
  public boolean isJoint() {
    return configuration.isJoint();
  }

  /** Returns whether {@code member} is a voter, incoming or outgoing. */
  public boolean isVoter(long member) {
    return configuration.voters().contains(member)
        || configuration.votersOutgoing().contains(member);
  }

  /** Returns whether {@code member} is a learner: it receives the log, but counts for no quorum. */
  public boolean isLearner(long member) {
    return configuration.learners().contains(member);
  }
}
