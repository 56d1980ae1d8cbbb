package io.balsa.engine.membership;

import java.util.List;

/** What a process asks others before it is a member. Each may be asked any number of times. */
public sealed interface PeerQuestion
    permits PeerQuestion.Describe, PeerQuestion.Enroll, JoinRequest {
  /** Who is in your cluster? Answered by a {@link ClusterDescription}. */
  record Describe() implements PeerQuestion {}

  /** Add me as a learner. Answered by {@link PeerAnswer.Enrolled}. */
  record Enroll(long clusterId, String name, List<String> peerUrls) implements PeerQuestion {
    public Enroll {
      peerUrls = List.copyOf(peerUrls);
    }
  }
}
