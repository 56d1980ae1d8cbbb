package io.balsa.raft;

import static io.balsa.raft.Core.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two rules of the package description that the core cannot enforce. Each test runs one schedule
 * with and without its rule, to show that the rule is needed and that it prevents the failure.
 */
class ContractTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void crashKeepsOneHistoryOnlyIfAReadyIsStoredAllOrNothing(boolean isAtomic) {
    Group group =
        Group.of(
            core(1).build(), core(2).build(), core(3).build(), core(4).build(), core(5).build());
    group.elect(1);
    group.isolate(3);
    Core first = group.core(1);
    for (long added = 4; added <= 5; added++) {
      first.propose(ConfChange.of(OperationType.ADD_VOTER, added));
      group.settle();
    }
    // Member 3 receives both changes and their commit index together, and crashes.
    Core third = group.core(3);
    var changes = first.storage.entries(2, 4, Long.MAX_VALUE);
    third.step(new Message.AppendRequest(1, 3, 1, Core.at(1, 1), changes, 3));
    Ready ready = third.node.ready();
    third.storage.append(ready.entries());
    if (isAtomic) {
      third.storage.setHardState(ready.hardState());
    }
    group.restart(3);

    group.split(2L, 3L); // These are a majority of the first three voters, but not of all five.
    first.propose("acknowledged");
    group.settle();
    group.elect(3);

    assertThat(first.appliedTexts()).containsExactly("acknowledged");
    assertThat(first.node.commit()).isEqualTo(4);
    // Without the rule, member 3 has committed another entry at index 4.
    assertThat(group.core(3).node.commit()).isEqualTo(isAtomic ? 3 : 4);
    assertThat(group.core(3).appliedTexts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"REMOVE, true", "REMOVE, false", "ADD_LEARNER, true", "ADD_LEARNER, false"})
  void clusterKeepsALeaderOnlyIfLeadershipIsTransferredBeforeTheLeaderLeaves(
      OperationType operation, boolean transfers) {
    Group group = Group.ofVoters(2, o -> o.preVote(true).checkQuorum(true).stepDownOnRemoval(true));
    group.elect(1);
    if (transfers) {
      group.core(1).node.transferLeader(2);
      group.settle();
    }
    Core leader = group.leader();
    leader.propose(ConfChange.of(operation, 1));
    long change = leader.node.lastIndex();
    leader.propose("later");

    // The other member stores the change, but receives neither its commit index nor the write.
    group.lose(
        m -> m instanceof Message.AppendRequest append && append.previous().index() >= change);
    group.settle();
    group.heal();
    group.tick(20 * Core.ELECTION_TICKS);

    assertThat(group.core(1).node.isLeader()).isFalse();
    assertThat(group.core(2).node.isLeader()).isEqualTo(transfers);
    assertThat(group.core(2).appliedTexts()).isEqualTo(transfers ? List.of("later") : List.of());
  }

  /** Shows the limit of the second rule, which {@code docs/raft.md} describes. */
  @Test
  void aTransferDoesNotHelpIfTheFormerLeaderIsElectedAgainBeforeItsRemovalCommits() {
    Group group = Group.ofVoters(2, o -> o.preVote(true).checkQuorum(true).stepDownOnRemoval(true));
    group.elect(1);
    group.core(1).node.transferLeader(2);
    group.settle();
    // The first failure: member 1 stores its removal, but no acknowledgement arrives.
    group.lose(m -> m.from() == 1);
    group.core(2).propose(ConfChange.of(OperationType.REMOVE, 1));
    group.tick(5 * Core.ELECTION_TICKS);

    // Member 1 wins the election, and appends a write before member 2's acknowledgement arrives.
    Core former = group.core(1);
    long change = former.node.lastIndex();
    group.lose(m -> m instanceof Message.AppendResponse);
    group.elect(1);
    former.propose("later");
    // The second failure: member 2 receives neither the write nor the commit index.
    group.isolate(2);
    former.step(former.acknowledge(2, change + 1));
    group.settle();
    group.heal();
    group.tick(20 * Core.ELECTION_TICKS);

    assertThat(group.core(2).node.lastIndex()).isEqualTo(change + 1);
    assertThat(former.node.commit()).isEqualTo(change + 1);
    assertThat(group.core(1).node.isLeader()).isFalse();
    assertThat(group.core(2).node.isLeader()).isFalse();
  }
}
