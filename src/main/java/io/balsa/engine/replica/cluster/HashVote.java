package io.balsa.engine.replica.cluster;

import io.balsa.engine.replica.state.HashRounds.Round;
import io.balsa.engine.replica.state.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Counts the hashes of one check, among the present voters.
 *
 * <p>A member that is known to have diverged does not vote, so it cannot outvote a sound one
 * together with another. If the sound voters are no majority, they must be unanimous. If there is
 * none, all vote: that is how a cluster recovers that was restarted with the wrong code.
 */
final class HashVote {
  private final Map<Long, Integer> votes = new TreeMap<>(); // By hash.
  private final int quorum;

  HashVote(ReplicaState state, Round round) {
    List<Long> voters = state.membership().confState().voters();
    List<Long> sound =
        voters.stream().filter(id -> !state.cluster().divergedSince().containsKey(id)).toList();
    List<Long> electorate = sound.isEmpty() ? voters : sound;
    quorum = Math.min(voters.size() / 2 + 1, electorate.size());
    for (long voter : electorate) {
      if (voter == state.self()) {
        votes.merge(round.hash(), 1, Integer::sum);
      } else if (round.reports().containsKey(voter)) {
        votes.merge(round.reports().get(voter), 1, Integer::sum);
      }
    }
  }

  /** The hash that has won; empty if none has, or not yet. */
  OptionalLong winner() {
    return votes.entrySet().stream()
        .filter(each -> each.getValue() >= quorum)
        .mapToLong(Map.Entry::getKey)
        .findFirst();
  }

  /** Whether hashes differ, and none has won. */
  boolean isSplit() {
    return votes.size() > 1 && winner().isEmpty();
  }
}
