package io.balsa.engine.membership.probe;

import java.util.List;

/**
 * A request that a process sends to its peers to find or join a cluster. Every request is safe to
 * repeat.
 */
public sealed interface PeerQuestion
    permits PeerQuestion.Describe, PeerQuestion.Enroll, JoinRequest {
  /** How long the caller waits for the log to add a process. */
  public static final long ENROLL_MILLIS = 5_000;

  /**
   * Requests the peer's {@link ClusterDescription}, or its {@link Candidate} if it is not a member.
   */
  record Describe() implements PeerQuestion {}

  /**
   * Requests that the sender be added as a learner. The response is {@link PeerAnswer.Enrolled}.
   *
   * @param memberId the random ID that a managed instance has chosen; 0 in manual mode
   * @param heals whether the sender is abandoning damaged data
   * @param hasVoted whether that data was a copy, and has taken part in an election
   */
  record Enroll(
      long clusterId,
      String name,
      List<String> peerUrls,
      long memberId,
      boolean heals,
      boolean hasVoted)
      implements PeerQuestion {
    public Enroll {
      peerUrls = List.copyOf(peerUrls);
    }
  }
}
