package io.balsa.engine.membership.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.Role;
import io.balsa.raft.Status;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.tracker.Inflights;
import io.balsa.raft.tracker.Progress;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Member 1 leads voters 1, 2 and 3 and learner 4; its log ends at 5,000. */
class ChangeGuardTest {
  private final TreeMap<Long, Progress> progress = new TreeMap<>();
  private ConfState members =
      new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(4L), List.of(), false);
  private boolean isNewLeader;

  ChangeGuardTest() {
    for (long id = 1; id <= 4; id++) {
      replicates(id, 5_000);
    }
  }

  private Progress probes(long member, long match) {
    Progress of = new Progress(match, match + 1, member == 4, true, new Inflights(8, 1 << 20));
    progress.put(member, of);
    return of;
  }

  private void replicates(long member, long match) {
    probes(member, match).becomeReplicate();
  }

  private Result.Refused judge(OperationType type, long member, boolean force, Long... answering) {
    return judge(type, new Envelope.Change(info(member), force), answering);
  }

  private static MemberInfo info(long member) {
    return new MemberInfo(member, "m" + member, List.of(), List.of());
  }

  private Result.Refused judge(OperationType type, Envelope.Change asked, Long... answering) {
    Status status = new Status(1, 7, 1, 5_000, 5_000, 1, Role.LEADER, 0, members, progress);
    Set<Long> active = Set.of(answering);
    return ChangeGuard.check(
        ReplicationHealth.of(status, active::contains),
        isNewLeader,
        ConfChange.of(type, asked.member().id()),
        asked);
  }

  @Test
  void removesAMemberThatIsDeadWhileTheOthersAreAQuorum() {
    assertThat(judge(OperationType.REMOVE, 3, false, 1L, 2L)).isNull();
  }

  @Test
  void refusesToRemoveWhatTheQuorumNeedsUnlessForced() {
    assertThat(judge(OperationType.REMOVE, 2, false, 1L, 2L).refusal()).isEqualTo(Refusal.CONFLICT);
    assertThat(judge(OperationType.REMOVE, 2, true, 1L, 2L)).isNull();
  }

  @Test
  void aNewLeaderRefusesNothingForGoodOnWhatItHasYetToHear() {
    isNewLeader = true;
    probes(3, 0);
    probes(4, 0);
    assertThat(
            List.of(
                judge(OperationType.REMOVE, 2, false, 1L, 2L),
                judge(OperationType.ADD_VOTER, 4, false, 1L, 2L),
                judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 4L)))
        .extracting(Result.Refused::refusal)
        .containsOnly(Refusal.NO_LEADER);

    replicates(4, 3_999);
    assertThat(judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 4L).refusal())
        .as("the lag is known")
        .isEqualTo(Refusal.CONFLICT);
  }

  @Test
  void neverRemovesTheLastVoter() {
    members = new ConfState(List.of(1L), List.of(), List.of(), List.of(), false);
    assertThat(judge(OperationType.REMOVE, 1, true, 1L).detail()).contains("m1", "last voter");
  }

  @Test
  void removesWhoAnswersOnlyWhenTheLogFlowsToIt() {
    probes(2, 0);
    assertThat(judge(OperationType.REMOVE, 2, false, 1L, 2L, 3L).refusal())
        .as("tried again")
        .isEqualTo(Refusal.NO_LEADER);
    assertThat(judge(OperationType.REMOVE, 2, false, 1L, 3L)).as("it does not respond").isNull();
  }

  @Test
  void promotesALearnerThatIsCloseBehind() {
    replicates(4, 4_000);
    assertThat(judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 3L, 4L)).isNull();
    replicates(4, 3_999);
    assertThat(judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 3L, 4L).detail())
        .contains("1001 entries behind");
    assertThat(judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 3L).detail())
        .contains("does not respond");
  }

  private Result.Refused promoteUpTo(int votersMax) {
    return judge(
        OperationType.ADD_VOTER, new Envelope.Change(info(4), false, votersMax), 1L, 2L, 3L, 4L);
  }

  @Test
  void promotesALearnerWithALimitOnlyBelowItAndWhenItHasCaughtUp() {
    assertThat(promoteUpTo(2).detail()).endsWith("limit on voters: 2");
    assertThat(promoteUpTo(3).detail()).endsWith("limit on voters: 3");
    assertThat(promoteUpTo(4)).isNull();
    replicates(4, 3_999);
    assertThat(promoteUpTo(4).detail()).contains("1001 entries behind");
  }

  @Test
  void promotesALearnerOnlyWhenTheLogFlowsToIt() {
    probes(4, 4_950);
    assertThat(judge(OperationType.ADD_VOTER, 4, false, 1L, 2L, 3L, 4L).refusal())
        .as("tried again")
        .isEqualTo(Refusal.NO_LEADER);
  }
}
