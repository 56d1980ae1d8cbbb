package io.balsa.raft.message;

import java.util.List;

/**
 * A cluster's configuration: its voters and learners. A snapshot must store all five components.
 * The lists are copied and sorted by unsigned id.
 *
 * @param voters the voters; in a joint configuration, the incoming ones
 * @param votersOutgoing the voters from before a joint configuration; otherwise empty
 * @param learners members that receive the log, but count for no quorum
 * @param learnersNext outgoing voters that become learners when the joint configuration is left
 * @param autoLeave whether the leader leaves the joint configuration automatically
 */
public record ConfState(
    List<Long> voters,
    List<Long> votersOutgoing,
    List<Long> learners,
    List<Long> learnersNext,
    boolean autoLeave) {
  /** The configuration without members. */
  public static final ConfState EMPTY =
      new ConfState(List.of(), List.of(), List.of(), List.of(), false);

  /** Copies and sorts the lists. */
  public ConfState {
    voters = sorted(voters);
    votersOutgoing = sorted(votersOutgoing);
    learners = sorted(learners);
    learnersNext = sorted(learnersNext);
  }

  /** Returns a configuration that is not joint and has no learners. */
  public static ConfState ofVoters(List<Long> voters) {
    return new ConfState(voters, List.of(), List.of(), List.of(), false);
  }

  /**
   * Returns whether elections and commits need a majority of both the incoming and the outgoing
   * voters (Raft paper §6).
   */
  public boolean isJoint() {
    return !votersOutgoing.isEmpty();
  }

  /** Returns the non-empty lists, with ids in hexadecimal. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("voters ").append(Message.names(voters));
    append(text, " outgoing ", votersOutgoing);
    append(text, " learners ", learners);
    append(text, " next learners ", learnersNext);
    return text.append(autoLeave ? " auto-leave" : "").toString();
  }

  private static void append(StringBuilder text, String name, List<Long> ids) {
    if (!ids.isEmpty()) {
      text.append(name).append(Message.names(ids));
    }
  }

  private static List<Long> sorted(List<Long> ids) {
    for (int i = 1; i < ids.size(); i++) {
      if (Long.compareUnsigned(ids.get(i - 1), ids.get(i)) > 0) {
        return ids.stream().sorted(Long::compareUnsigned).toList();
      }
    }
    return List.copyOf(ids); // The usual case, in each status of a node.
  }
}
