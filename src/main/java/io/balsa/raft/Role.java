package io.balsa.raft;

/** A member's role in its current term. A learner is a follower. */
public enum Role {
  /** Replicates the leader's log and answers vote requests. */
  FOLLOWER,
  /** Requests pre-votes, without incrementing its term (Raft thesis §9.6). */
  PRE_CANDIDATE,
  /** Requests votes in its term. */
  CANDIDATE,
  /** Appends proposals to the log and replicates them. */
  LEADER
}
