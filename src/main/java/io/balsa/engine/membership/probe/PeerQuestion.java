package io.balsa.engine.membership.probe;

import java.util.List;

/** What a process asks others before it is a member. Each may be asked any number of times. */
public sealed interface PeerQuestion
    permits PeerQuestion.Describe, PeerQuestion.Enroll, JoinRequest {
  /** How long the caller waits for the log to add a process. */
  public static final long ENROLL_MILLIS = 5_000;

  /** Who is in your cluster? Answered by a {@link ClusterDescription}, or a {@link Candidate}. */
  record Describe() implements PeerQuestion {}

  /**
   * Add me as a learner. Answered by {@link PeerAnswer.Enrolled}.
   *
   * @param memberId that a managed process has drawn; 0 in manual mode
   * @param heals whether it gives up damaged data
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
