package io.balsa.engine.membership.control;

import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.Roster;
import io.balsa.engine.membership.Roster.Stage;
import io.balsa.raft.message.ConfState;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Decides whether a stopping member is one of the last voters, which take a last backup: no quorum
 * is known to stay behind.
 *
 * <p>Each such voter takes one, because none knows whether the others will get to theirs, and only
 * the last leader is sure to have every acknowledged write. A voter that has announced its stop
 * counts as gone, although it may serve for a long time yet.
 *
 * <p>Only the log counts, because a voter that has just returned in a rolling restart may still
 * pass for silent. If a voter has really failed, the one that remains finds no leader when it
 * stops.
 */
public final class LastVoters {
  private LastVoters() {}

  /** Whether they include this member, which has finished its handover. */
  public static boolean include(long self, Membership membership, boolean knowsLeader) {
    if (!membership.isVoter(self)) {
      return false;
    }
    Roster roster = membership.roster();
    // Without its dismissal, the member may not know of the other stops either.
    if (!knowsLeader || (membership.isManaged() && !roster.isAt(Stage.DISMISSED, self))) {
      return true;
    }
    LongPredicate stays =
        id ->
            id != self
                && roster
                    .registration(id)
                    .map(registration -> registration.stage() == Stage.STAYING)
                    .orElse(true);
    ConfState configuration = membership.confState();
    return !hasQuorum(configuration.voters(), stays)
        || (configuration.isJoint() && !hasQuorum(configuration.votersOutgoing(), stays));
  }

  private static boolean hasQuorum(List<Long> voters, LongPredicate counts) {
    return voters.stream().filter(counts::test).count() >= ReplicationHealth.quorum(voters.size());
  }
}
