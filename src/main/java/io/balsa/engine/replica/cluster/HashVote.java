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
  private final int silent; // Voters without a report.

  HashVote(ReplicaState state, Round round) {
    List<Long> voters = state.membership().confState().voters();
    List<Long> notDiverged =
        voters.stream().filter(id -> !state.cluster().divergedSince().containsKey(id)).toList();
    List<Long> electorate = notDiverged.isEmpty() ? voters : notDiverged;
    quorum = Math.min(voters.size() / 2 + 1, electorate.size());
    for (long voter : electorate) {
      if (voter == state.self()) {
        votes.merge(round.hash(), 1, Integer::sum);
      } else if (round.reports().containsKey(voter)) {
        votes.merge(round.reports().get(voter), 1, Integer::sum);
      }
    }
    silent = electorate.size() - votes.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** The hash that has won; empty if none has, or not yet. */
  OptionalLong winner() {
    return votes.entrySet().stream()
        .filter(each -> each.getValue() >= quorum)
        .mapToLong(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * The hash that has more votes than any other, if no other could win even with all the missing
   * votes. So no verdict can go against it.
   */
  OptionalLong unbeatable() {
    return votes.keySet().stream()
        .filter(this::isUnbeatable)
        .mapToLong(Long::longValue)
        .findFirst();
  }

  private boolean isUnbeatable(long hash) {
    int rival =
        votes.entrySet().stream()
            .filter(each -> each.getKey() != hash)
            .mapToInt(Map.Entry::getValue)
            .max()
            .orElse(0);
    return votes.get(hash) > rival && rival + silent < quorum;
  }

  /** Whether hashes differ, and none has won. */
  boolean isSplit() {
    return votes.size() > 1 && winner().isEmpty();
  }
}
