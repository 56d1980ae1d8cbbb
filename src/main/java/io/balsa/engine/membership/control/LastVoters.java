package io.balsa.engine.membership.control;

import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.Roster;
import io.balsa.engine.membership.Roster.Stage;
import io.balsa.raft.message.ConfState;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Decides whether a stopping voter must take a shutdown backup, because no quorum is known to keep
 * running after it stops.
 *
 * <p>Each of these last voters takes a backup. None of them knows whether the others will complete
 * theirs, and only the last leader is sure to have every acknowledged write. A voter that has
 * announced its stop counts as gone, although it may keep serving for a long time.
 *
 * <p>The decision uses the stops recorded in the log rather than liveness, because a voter that has
 * just returned in a rolling restart may still appear silent. If a voter has really failed, the
 * remaining voter has no leader when it stops, and takes a backup for that reason.
 */
public final class LastVoters {
  private LastVoters() {}

  /** Returns whether this member, which has finished its handover, is one of the last voters. */
  public static boolean include(long self, Membership membership, boolean knowsLeader) {
    if (!membership.isVoter(self)) {
      return false;
    }
    Roster roster = membership.roster();
    // A member that has not seen its own dismissal may have missed the other members' stops too.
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
