package io.balsa.raft;

/** Why a leader replaced a proposed configuration change with an empty entry. */
public enum ConfChangeRefusal {
  /** An earlier change may not be applied yet. */
  PENDING,
  /** The configuration is joint: it must be left first. */
  JOINT,
  /** The change leaves a joint configuration, but the configuration is not joint. */
  NOT_JOINT,
  /**
   * The change is malformed or invalid for the configuration, for example because it removes all
   * voters.
   */
  INVALID
}
