package io.balsa.raft;

import io.balsa.raft.message.Message;

/**
 * A member's role and known leader. Unlike the hard state, it is not stored.
 *
 * @param leader the leader's id, or 0 if none is known
 * @param role this member's role
 */
public record SoftState(long leader, Role role) {
  @Override
  public String toString() {
    return role + ", leader " + Message.name(leader);
  }
}
