package io.balsa.raft.tracker;

/** How a leader replicates to a member. */
public enum ProgressState {
  /** One append at a time, until the leader finds where the logs match. */
  PROBE,
  /** Appends are pipelined, up to the limits of {@link Inflights}. */
  REPLICATE,
  /** No appends, because a snapshot is in flight. */
  SNAPSHOT
}
